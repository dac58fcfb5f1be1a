package dev.huck.example.clone;

import static dev.huck.example.clone.ClusterPortFixture.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a node lets no stranger in while it starts, and still lets its operator in while it has no leader. */
@Tag("ci")
class StartWindowTest {
    private static final String[] INTRUSION = {
        "RAFT READ LOW", "GET card", "SET planted 1", "ACL SETUSER other on nopass +@all"
    };

    private final List<RespTestClient> clients = new ArrayList<>();

    private RespTestClient connect(TestCluster cluster, int node) throws Exception {
        RespTestClient client =
                new RespTestClient(Integer.parseInt(cluster.node(node).address().split(":", -1)[1]));
        clients.add(client);
        return client;
    }

    @AfterEach
    void disconnect() throws Exception {
        for (RespTestClient client : clients) {
            client.close();
        }
    }

    private static TestCluster start(int nodes, String... password) throws Exception {
        TestCluster cluster = TestCluster.of(nodes, CloneMachine::new)
                .options(options -> {
                    options.leaderPatience(Duration.ofMillis(500));
                    List.of(password).forEach(options::password);
                })
                .start();
        cluster.send("SET", "card", "4111").orThrow();
        for (int node = 0; node < nodes; node++) {
            Node each = cluster.node(node);
            Await.until(
                    "the card",
                    () -> "4111"
                            .equals(each.client()
                                    .send("GET", "card")
                                    .toCompletableFuture()
                                    .join()
                                    .asString()));
            each.snapshot().toCompletableFuture().join();
        }
        return cluster;
    }

    private static void setPassword(TestCluster cluster) {
        cluster.send("ACL", "SETUSER", "default", "resetpass", ">secret").orThrow();
    }

    private static void restartWithoutAQuorum(TestCluster cluster) {
        cluster.kill(0);
        cluster.kill(1);
        cluster.restart(1);
    }

    @Test
    void passwordInTheLogIsInForceWithoutALeader() throws Exception {
        try (TestCluster cluster = start(2)) {
            setPassword(cluster);
            restartWithoutAQuorum(cluster);
            assertEquals("[NOAUTH, NOAUTH, NOAUTH, NOAUTH]", pipeline(connect(cluster, 1), INTRUSION));
            assertFalse(((Gateway) cluster.node(1)).may("127.0.0.1:1", "", "", Command.of("info")));
            assertEquals("[OK, OK, 4111]", pipeline(connect(cluster, 1), "AUTH secret", "RAFT READ LOW", "GET card"));
        }
    }

    @Test
    void changeInTheLogKeepsThePasswordOfTheSnapshot() throws Exception {
        try (TestCluster cluster = start(2)) {
            setPassword(cluster);
            cluster.node(1).snapshot().toCompletableFuture().join();
            cluster.send("ACL", "SETUSER", "shop", "on", ">pw", "~*", "+@all").orThrow();
            restartWithoutAQuorum(cluster);
            assertEquals("[NOAUTH, NOAUTH, NOAUTH, NOAUTH]", pipeline(connect(cluster, 1), INTRUSION));
            assertEquals("[OK, OK, 4111]", pipeline(connect(cluster, 1), "AUTH shop pw", "RAFT READ LOW", "GET card"));
        }
    }

    @Test
    void clusterWithoutAPasswordIsReadWithoutALeader() throws Exception {
        try (TestCluster cluster = start(2)) {
            restartWithoutAQuorum(cluster);
            assertEquals("[PONG, OK, 4111]", pipeline(connect(cluster, 1), "PING", "RAFT READ LOW", "GET card"));
        }
    }

    @Test
    void startupPasswordNeedsNoLeader() throws Exception {
        try (TestCluster cluster = start(2, "node's")) {
            setPassword(cluster);
            restartWithoutAQuorum(cluster);
            assertEquals("[OK, OK, 4111]", pipeline(connect(cluster, 1), "AUTH node's", "RAFT READ LOW", "GET card"));
        }
    }

    @Test
    void nodeThatMissedThePasswordLearnsItBeforeItServes() throws Exception {
        try (TestCluster cluster = start(3)) {
            int node = (cluster.leader() + 1) % 3;
            cluster.kill(node);
            setPassword(cluster);
            cluster.restart(node);
            try (Client service = ((Gateway) cluster.node(node)).client("127.0.0.1:1")) {
                assertTrue(service.send("SET", "planted", 1)
                        .toCompletableFuture()
                        .join()
                        .toString()
                        .contains("NOAUTH"));
            }
            assertEquals("[NOAUTH, NOAUTH, NOAUTH, NOAUTH]", pipeline(connect(cluster, node), INTRUSION));
        }
    }

    @Test
    void loginAtANodeThatMissedThePasswordEndsWhenTheNodeCatchesUp() throws Exception {
        try (TestCluster cluster = start(3)) {
            int node = (cluster.leader() + 1) % 3;
            cluster.kill(node);
            setPassword(cluster);
            cluster.kill((node + 1) % 3);
            cluster.kill((node + 2) % 3);
            cluster.restart(node);
            RespTestClient stranger = connect(cluster, node);
            RespTestClient owner = connect(cluster, node);
            assertEquals("OK", stranger.call("AUTH", "default", "guess"));
            assertEquals("OK", owner.call("AUTH", "default", "secret"));

            cluster.restart((node + 1) % 3);
            assertEquals(
                    "[OK]",
                    Await.value(
                            "a leader",
                            () -> cluster.node(node).health().isReady() ? pipeline(owner, "SET k 1") : null));

            stranger.send("GET", "card");
            assertFalse(stranger.readUntilClosed().contains("4111"));
        }
    }
}
