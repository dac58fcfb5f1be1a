package dev.huck.example.clone;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that no subscriber or blocked client stays at a node that gets no more messages. */
@Tag("ci")
class RemovedNodeSubscribersTest {
    @RegisterExtension
    static final TestCluster CLUSTER =
            TestCluster.of(3, CloneMachine::new).options(options -> options.backend("memory"));

    @Test
    void removedNodeDisconnectsWaitingClientsAndRefusesNewSubscribers() throws IOException {
        String address = CLUSTER.node((CLUSTER.leader() + 1) % 3).address();
        int port = Integer.parseInt(address.split(":")[1]);
        try (RespTestClient subscriber = new RespTestClient(port);
                RespTestClient blocked = new RespTestClient(port);
                RespTestClient late = new RespTestClient(port)) {
            subscriber.call("SUBSCRIBE", "news");
            blocked.send("BLPOP", "list", 0);
            await().until(() -> String.valueOf(late.call("INFO", "clients")).contains("\nblocked_clients:1"));
            CLUSTER.send("RAFTREMOVEPEER", address).orThrow();
            assertEquals("", blocked.readUntilClosed());
            assertEquals("", subscriber.readUntilClosed());
            String refusal = String.valueOf(late.call("SUBSCRIBE", "news"));
            assertTrue(refusal.contains("CLUSTERDOWN this node is not a member"), refusal);
        }
    }
}
