package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.raft.testkit.log.LogStoreContract;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class JournalStoreTest extends LogStoreContract {
    @Override
    protected LogStoreProvider provider() {
        return new JournalProvider();
    }

    @Test
    void clusterKeepsItsDataInJournalStore() {
        try (TestCluster cluster = TestCluster.of(3, Stock::machine)
                .options(options -> options.backend("journal"))
                .start()) {
            cluster.send("add", "chair", 2);
            int killed = cluster.killLeader();
            cluster.restart(killed);
            assertEquals(1, cluster.send("take", "chair", 1).asLong());
        }
    }
}
