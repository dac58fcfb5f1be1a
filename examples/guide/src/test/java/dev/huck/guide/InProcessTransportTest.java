package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.transport.TransportContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class InProcessTransportTest extends TransportContract {
    @Override
    protected TransportProvider provider() {
        return new InProcessTransportProvider();
    }

    @Test
    void clusterReplicatesOverInProcessTransport() {
        try (TestCluster cluster = TestCluster.of(3, Stock::machine)
                .options(options -> options.transport("in-process"))
                .start()) {
            cluster.send("add", "chair", 2);
            cluster.killLeader();
            assertEquals(1, cluster.send("take", "chair", 1).asLong());
        }
    }
}
