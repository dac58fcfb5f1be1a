package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.Write;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.storm.Storm;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a typed service whose implementation keeps its state on disk. */
@Tag("ci")
@Timeout(120)
class DiskServiceTest {
    static final class Negative extends Exception {
        private static final long serialVersionUID = 1;
    }

    interface Sum {
        @Write
        long add(int amount) throws Negative, IOException;
    }

    static final class FileSum implements Sum, DiskState {
        private Path file = Path.of("");
        private long sum;
        private long committedSum;

        @Override
        public long add(int amount) throws Negative {
            if (amount < 0) {
                throw new Negative();
            }
            sum += amount;
            return sum;
        }

        @Override
        public Optional<CommitPoint> open(Path folder) throws IOException {
            file = folder.resolve("sum");
            if (!Files.exists(file)) {
                return Optional.empty();
            }
            byte[] bytes = Files.readAllBytes(file);
            committedSum = ByteBuffer.wrap(bytes).getLong();
            sum = committedSum;
            return Optional.of(CommitPoint.fromBytes(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length)));
        }

        @Override
        public void commit(CommitPoint point) throws IOException {
            byte[] bytes = point.toBytes();
            ByteBuffer content = ByteBuffer.allocate(Long.BYTES + bytes.length);
            Path next = Files.write(
                    file.resolveSibling("next"), content.putLong(sum).put(bytes).array());
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            committedSum = sum;
        }

        @Override
        public void rollback() {
            sum = committedSum;
        }

        @Override
        public void clear() {
            sum = 0;
        }

        @Override
        public Snapshot snapshot() {
            long captured = sum;
            return out -> out.writeLong(captured);
        }

        @Override
        public void restore(DataInput in) throws IOException {
            sum = in.readLong();
        }

        @Override
        public void close() {}
    }

    private static Machine machine() {
        return Machines.of(Sum.class, new FileSum());
    }

    @Test
    void proxyContinuesItsSessionAfterARestartFromACommit() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, DiskServiceTest::machine).start()) {
            Sum sum = cluster.as(Sum.class);
            assertEquals(5, sum.add(5));
            cluster.node(0).snapshot().toCompletableFuture().join();
            assertEquals(7, sum.add(2));
            cluster.kill(0);
            cluster.restart(0);
            assertThrows(Negative.class, () -> sum.add(-1));
            assertEquals(8, sum.add(1));
        }
    }

    @Test
    void nodesAgreeInAStorm() {
        AtomicInteger calls = new AtomicInteger();
        Storm.of(DiskServiceTest::machine)
                .calls(Sum.class, (sum, random) -> {
                    assertTrue(sum.add(1) < sum.add(1));
                    calls.incrementAndGet();
                })
                .seeds(Integer.getInteger("huck.storm.seeds", 2))
                .run();
        assertTrue(calls.get() > 10, calls + " calls");
    }
}
