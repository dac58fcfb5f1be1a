package dev.huck.example.clone;

import static dev.huck.example.clone.ClusterPortFixture.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an exactly-once session belongs to the user that has opened it. */
@Tag("ci")
class SessionOwnerTest {
    @RegisterExtension
    static final TestCluster PLAIN = TestCluster.of(2, CloneMachine::new).options(options -> options.forward(true));

    @RegisterExtension
    static final TestCluster SHARDED = TestCluster.of(1, CloneMachine::new).options(options -> options.shards(2));

    @RegisterExtension
    static final TestCluster RELEASED = TestCluster.of(1, CloneMachine::new).options(options -> options.protocolMax(6));

    private final List<RespTestClient> clients = new ArrayList<>();

    private RespTestClient connect(TestCluster cluster, int node) throws IOException {
        RespTestClient client =
                new RespTestClient(Integer.parseInt(cluster.node(node).address().split(":", -1)[1]));
        clients.add(client);
        return client;
    }

    @AfterEach
    void disconnect() throws IOException {
        for (RespTestClient client : clients) {
            client.close();
        }
    }

    @BeforeAll
    static void createUsers() {
        PLAIN.createGroup("orders", "default", 0);
        for (TestCluster cluster : List.of(PLAIN, SHARDED, RELEASED)) {
            cluster.send("SET", "ready", 1).orThrow();
            for (String user : List.of("shop", "other")) {
                cluster.send("ACL", "SETUSER", user, "on", ">pw", "~*", "+@all", "-@admin")
                        .orThrow();
            }
        }
    }

    private RespTestClient logIn(TestCluster cluster, int node, String name) throws IOException {
        RespTestClient client = connect(cluster, node);
        assertEquals("OK", client.call("AUTH", name, "pw"));
        return client;
    }

    private static String open(RespTestClient client) throws IOException {
        Object id = client.call("RAFT", "SESSION", "OPEN");
        assertNotNull(id);
        return id.toString();
    }

    private void assertOwned(TestCluster cluster, int node, String owner, String other) throws IOException {
        String id = open(logIn(cluster, 0, owner));
        RespTestClient own = logIn(cluster, node, owner);
        RespTestClient stranger = logIn(cluster, node, other);
        // The keys belong to different shards.
        String first = "RAFT SESSION DO " + id + " 1 1 INCR {a}" + id;
        String second = "RAFT SESSION DO " + id + " 2 1 INCR {b}" + id;
        String close = "RAFT SESSION CLOSE " + id;
        assertEquals("[1]", pipeline(own, first));
        assertEquals("[NOPERM, NOPERM, NOPERM]", pipeline(stranger, first, second, close));
        assertEquals("[ERR, ERR]", pipeline(stranger, close + "/1", first.replace(" 1 1", "/1 1 1")));
        assertEquals("[1, 1, 1]", pipeline(own, first, second, close));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop other", "shop default", "default other"})
    void onlyTheOpenerUsesASession(String users) throws IOException {
        String[] names = users.split(" ", -1);
        for (int node = 0; node < 2; node++) {
            assertOwned(PLAIN, node, names[0], names[1]);
            assertOwned(PLAIN, node, names[0] + ".orders", names[1] + ".orders");
        }
        assertOwned(SHARDED, 0, names[0], names[1]);
    }

    @Test
    void strangerNeitherSkipsNorTakesOverASessionInAShard() throws IOException {
        RespTestClient own = logIn(SHARDED, 0, "shop");
        String id = open(own);
        String write = "RAFT SESSION DO " + id + " 1 1 INCR {b}" + id;
        assertEquals(
                "[NOPERM, " + id + ", NOPERM]",
                pipeline(
                        logIn(SHARDED, 0, "other.shard-0"),
                        "RAFT SESSION SKIP " + id + " 1 1 5",
                        "RAFT SESSION SHARE " + id,
                        write));
        assertEquals("[1]", pipeline(own, write));
    }

    @Test
    void sessionHasNoOwnerBeforeTheProtocolRises() throws IOException {
        String id = open(logIn(RELEASED, 0, "shop"));
        assertEquals("[1]", pipeline(logIn(RELEASED, 0, "other"), "RAFT SESSION DO " + id + " 1 1 INCR n"));
    }
}
