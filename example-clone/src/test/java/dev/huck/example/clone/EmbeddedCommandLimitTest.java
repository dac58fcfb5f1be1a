package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.testkit.cluster.TestCluster;
import org.junit.jupiter.api.Test;

class EmbeddedCommandLimitTest {
    @Test
    void transactionWithATooLongCommandIsNotExecuted() {
        try (TestCluster cluster = TestCluster.of(1, CloneMachine::new)
                        .options(options -> options.maxCommandBytes(4096))
                        .start();
                Client client = cluster.node(cluster.leader()).client()) {
            client.send("MULTI");
            client.send("SET", "short", "x");
            client.send("SET", "long", "x".repeat(4096));
            assertTrue(client.send("EXEC").toCompletableFuture().join().isError());
            assertEquals(0, cluster.send("EXISTS", "short", "long").asLong());
        }
    }
}
