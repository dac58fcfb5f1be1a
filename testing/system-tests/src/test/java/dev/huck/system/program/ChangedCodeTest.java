package dev.huck.system.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.SchemaAware;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A program whose code has changed without a version meets writes that no checksum covers. */
class ChangedCodeTest {
    private final AtomicLong fee = new AtomicLong(1);

    /** Its writes have no result, and its state has no checksum. */
    private static final class Till implements Machine, SchemaAware {
        private final long fee;
        private long fees;

        Till(long fee) {
            this.fee = fee;
        }

        @Override
        public void command(Applier applier, Command command) {
            if (command.name().equals("fees")) {
                applier.read(context -> fees, Reply::integer);
            } else {
                applier.write(
                        context -> {
                            fees += fee;
                            return "paid";
                        },
                        Reply::simple);
            }
        }

        @Override
        public Snapshot snapshot() {
            long captured = fees;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            fees = in.readLong();
        }

        @Override
        public boolean isReplayVerified() {
            return true;
        }

        @Override
        public long codeFingerprint() {
            return fee;
        }
    }

    @Test
    @Timeout(60)
    void replayAfterACrashIsRefusedUntilThePreviousProgramHasStoppedCleanly() {
        try (TestCluster cluster = TestCluster.of(1, () -> new Till(fee.get())).start()) {
            cluster.send("pay");
            assertEquals(1, cluster.send("fees").asLong());
            cluster.kill(0);

            fee.set(2);
            HuckException refusal = assertThrows(HuckException.class, () -> {
                cluster.restart(0);
                cluster.node(0).awaitClose();
            });
            assertTrue(
                    String.valueOf(refusal.getMessage()).contains("has changed without a new version"),
                    refusal::toString);

            fee.set(1);
            cluster.restart(0);
            assertEquals(1, cluster.send("fees").asLong());
            fee.set(2);
            cluster.restart(0);
            cluster.send("pay");
            assertEquals(3, cluster.send("fees").asLong());

            cluster.kill(0);
            cluster.restart(0);
            assertEquals(3, cluster.send("fees").asLong());
        }
    }
}
