package dev.huck.service.http.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Metric;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.DataInput;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("ci")
class MachineMetricsTest {
    private static final Semaphore MAY_MEASURE = new Semaphore(0);

    @RegisterExtension
    static final TestCluster NODE = TestCluster.of(1, SlowMachine::new).options(options -> options.backend("memory"));

    private static final class SlowMachine implements Machine {
        @Override
        public List<Metric> measurements() {
            MAY_MEASURE.acquireUninterruptibly();
            return List.of(Metric.gauge("answer", "A constant.", 42));
        }

        @Override
        public void command(Applier applier, Command command) {
            throw new CommandException("ERR unknown command");
        }

        @Override
        public Snapshot snapshot() {
            return out -> {};
        }

        @Override
        public void restore(DataInput in) {}
    }

    private static List<Metric> read(Node node) throws Exception {
        return node.machineMeasurements().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    @Test
    void busyStateMachineHasNoMetricsUntilItContinues() throws Exception {
        try {
            assertEquals(List.of(), read(NODE.node(0)));
        } finally {
            MAY_MEASURE.release(2);
        }
        NODE.send("info").orThrow();
        assertEquals("answer", read(NODE.node(0)).get(0).name());
    }
}
