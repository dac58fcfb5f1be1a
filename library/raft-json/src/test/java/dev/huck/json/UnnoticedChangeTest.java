package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks changes of a program that no checksum shows. */
class UnnoticedChangeTest {
    interface Shop {
        @Write
        void pay(long amount);

        @Read
        long sum();
    }

    static final class Before implements Shop {
        record Sale(long amount) {}

        static final class Ledger {
            final Map<Long, List<Sale>> sales = new TreeMap<>();
        }

        final Ledger ledger = new Ledger();

        @Override
        public void pay(long amount) {}

        @Override
        public long sum() {
            return 0;
        }
    }

    static final class FillsEarly implements Shop {
        record TaxedSale(long amount, @Since(2) long tax) {}

        static final class CountingLedger {
            final Map<Long, List<TaxedSale>> sales = new TreeMap<>();

            @Since(2)
            long refunds = 1;
        }

        final CountingLedger ledger = new CountingLedger();

        @Since(2)
        long unused;

        @Override
        public void pay(long amount) {
            ledger.sales
                    .computeIfAbsent(amount, any -> new ArrayList<>())
                    .add(new TaxedSale(amount, Math.max(0, amount / 10)));
            ledger.refunds += amount < 0 ? 1 : 0;
        }

        @Override
        public long sum() {
            return 0;
        }
    }

    @Test
    void fieldOfAnyObjectThatIsFilledBeforeItsVersionIsNamed() {
        String recorded = new ServiceDriver(Shop.class, new Before()).machine.schema();
        Map.of(100, "TaxedSale.tax", -1, "CountingLedger.refunds").forEach((amount, field) -> {
            ServiceDriver driver = new ServiceDriver(Shop.class, new FillsEarly());
            driver.machine.setVersionInUse(1, recorded);
            driver.apply("pay", 5);
            assertEquals(Optional.empty(), driver.machine.earlyUse());
            driver.apply("pay", amount);
            assertEquals(Optional.of("filled the field " + field + ", which will be reset"), driver.machine.earlyUse());
            driver.useVersion(2);
            assertEquals(Optional.empty(), driver.machine.earlyUse());
        });
    }

    static class SavesItself implements Shop, Snapshottable {
        long sum;

        @Override
        public void pay(long amount) {
            sum += amount;
        }

        @Override
        public long sum() {
            return sum;
        }

        @Override
        public Snapshot snapshot() {
            long saved = sum;
            return out -> out.writeLong(saved);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            sum = in.readLong();
        }
    }

    static final class ChargesAFee extends SavesItself {
        @Override
        public void pay(long amount) {
            sum += amount - 1;
        }
    }

    @Test
    @Tag("ci")
    @Timeout(60)
    void checksumWithoutTheDataDoesNotLetChangedCodeReplay() {
        AtomicReference<Supplier<Shop>> program = new AtomicReference<>(SavesItself::new);
        try (TestCluster cluster = TestCluster.of(
                        1, () -> Machines.of(Shop.class, program.get().get()))
                .start()) {
            cluster.send("pay", 70).orThrow();
            // The node records a checksum on the state machine's thread, between the write and this read.
            assertEquals(70, cluster.send("sum").asLong());
            cluster.kill(0);

            program.set(ChargesAFee::new);
            HuckException refusal = assertThrows(HuckException.class, () -> {
                cluster.restart(0);
                cluster.node(0).awaitClose();
            });
            assertTrue(
                    String.valueOf(refusal.getMessage()).contains("has changed without a new version"),
                    refusal::toString);

            program.set(SavesItself::new);
            cluster.restart(0);
            assertEquals(70, cluster.send("sum").asLong());
            program.set(ChargesAFee::new);
            cluster.restart(0);
            assertEquals(70, cluster.send("sum").asLong());
        }
    }
}
