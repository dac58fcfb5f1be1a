package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.json.AfterRecovery;
import dev.huck.json.CallContext;
import dev.huck.json.Calls;
import dev.huck.json.KnowsCaller;
import dev.huck.json.Machines;
import dev.huck.json.Snapshottable;
import dev.huck.json.TestService;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class VouchersTest {
    @Emits(Redeemed.class)
    @KnowsCaller
    interface Vouchers {
        @Write
        long issue(Duration validity);

        @Write
        boolean redeem(long number);

        @Write(internal = true)
        void expire(long number);

        @AfterRecovery
        @Write(internal = true)
        void recovered();
    }

    record Redeemed(long number, String user) {}

    static final class Book implements Vouchers, Snapshottable {
        private final Set<Long> valid = new TreeSet<>();
        private long last;

        @Override
        public long issue(Duration validity) {
            long number = ++last;
            CallContext.schedule(Vouchers.class, validity, vouchers -> vouchers.expire(number));
            valid.add(number);
            return number;
        }

        @Override
        public void expire(long number) {
            valid.remove(number);
        }

        @Override
        public boolean redeem(long number) {
            String user = CallContext.caller().orElseThrow();
            if (!valid.remove(number)) {
                return false;
            }
            CallContext.emit(new Redeemed(number, user));
            return true;
        }

        @Override
        public void recovered() {
            last = Math.max(last, CallContext.write().nanos());
        }

        @Override
        public Snapshot snapshot() {
            long issued = last;
            List<Long> numbers = List.copyOf(valid);
            return out -> {
                out.writeLong(issued);
                out.writeInt(numbers.size());
                for (long number : numbers) {
                    out.writeLong(number);
                }
            };
        }

        @Override
        public void restore(DataInput in) throws IOException {
            last = in.readLong();
            for (int left = in.readInt(); left > 0; left--) {
                valid.add(in.readLong());
            }
        }
    }

    @Test
    void onlyAValidVoucherIsRedeemed() {
        TestService<Vouchers> test = TestService.of(Vouchers.class, new Book());
        long brief = test.proxy().issue(Duration.ofDays(1));
        long lasting = test.proxy().issue(Duration.ofDays(30));
        test.advance(Duration.ofDays(2));
        assertFalse(test.proxy("anna").redeem(brief));
        assertTrue(test.proxy("anna").redeem(lasting));
        assertEquals(List.of(new Redeemed(lasting, "anna")), test.events(Redeemed.class));
    }

    @Test
    @Timeout(60)
    void repeatedRequestGetsTheSameVoucherAfterARestart() {
        try (TestCluster cluster =
                TestCluster.of(1, () -> Machines.of(Vouchers.class, new Book())).start()) {
            Vouchers vouchers = cluster.as(Vouchers.class);
            long number = Calls.withKey(vouchers, "request-17").issue(Duration.ofDays(1));
            cluster.node(0).snapshot().toCompletableFuture().join();
            cluster.restart(0);
            assertEquals(number, Calls.withKey(vouchers, "request-17").issue(Duration.ofDays(1)));
            assertTrue(vouchers.redeem(number));
        }
    }
}
