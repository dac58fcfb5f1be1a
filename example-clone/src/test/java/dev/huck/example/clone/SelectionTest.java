package dev.huck.example.clone;

import static dev.huck.example.clone.ClusterPortFixture.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;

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

/** Tests that a command reaches only the database and the group that its client has chosen. Node 1 relays to the groups. */
@Tag("ci")
class SelectionTest {
    @RegisterExtension
    static final TestCluster PLAIN = TestCluster.of(2, CloneMachine::new).options(options -> options.forward(true));

    @RegisterExtension
    static final TestCluster SHARDED = TestCluster.of(1, CloneMachine::new).options(options -> options.shards(2));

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
    static void createGroupsAndUsers() {
        for (TestCluster cluster : List.of(PLAIN, SHARDED)) {
            cluster.createGroup("orders", "default", 0)
                    .send("SET", "place", "orders")
                    .orThrow();
            cluster.send("SET", "place", "default").orThrow();
            cluster.send("ACL", "SETUSER", "shop", "on", ">pw", "group=orders", "~*", "+@all")
                    .orThrow();
            cluster.send("ACL", "SETUSER", "plain", "on", ">pw", "~*", "+get").orThrow();
            cluster.send("ACL", "SETUSER", "ann.orders", "on", ">pw", "~*", "+@all")
                    .orThrow();
        }
    }

    private void assertReplies(String expected, String... lines) throws IOException {
        for (RespTestClient client : List.of(connect(PLAIN, 0), connect(PLAIN, 1), connect(SHARDED, 0))) {
            assertEquals(expected, pipeline(client, lines));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SELECT 16", "SELECT -1", "SELECT one", "SELECT", "RAFT GROUP USE", "RAFT GROUP USE orders now"})
    void invalidSelectionStopsCommandsUntilReset(String selection) throws IOException {
        assertReplies(
                "[ERR, ERR, ERR, ERR, ERR, ERR, PONG, RESET, default]",
                selection,
                "FLUSHALL",
                "MULTI",
                "FLUSHALL",
                "EXEC",
                "RAFT SESSION DO 1 1 1 FLUSHALL",
                "PING",
                "RESET",
                "GET place");
    }

    @Test
    void validSelectionEndsTheRefusal() throws IOException {
        assertReplies("[ERR, OK, default]", "SELECT 16", "SELECT 0", "GET place");
        assertReplies(
                "[NOTFOUND, ERR, ERR, OK, orders]",
                "RAFT GROUP USE order",
                "FLUSHALL",
                "PUBLISH c m",
                "RAFT GROUP USE orders",
                "GET place");
    }

    @Test
    void shardsRefuseTheCommandsForAnotherDatabase() throws IOException {
        assertEquals("[ERR, ERR]", pipeline(connect(SHARDED, 0), "SELECT 1", "FLUSHDB"));
    }

    @Test
    void deniedSelectionStopsCommandsUnlessItChangesNothing() throws IOException {
        assertReplies(
                "[OK, NOPERM, default, NOPERM, ERR]",
                "AUTH plain pw",
                "SELECT 0",
                "GET place",
                "SELECT 1",
                "GET place");
        assertReplies("[OK, NOPERM, ERR]", "AUTH plain pw", "RAFT GROUP USE orders", "GET place");
    }

    @Test
    void invalidSelectDiscardsItsTransaction() throws IOException {
        assertEquals(
                "[OK, QUEUED, QUEUED, EXECABORT, default]",
                pipeline(connect(PLAIN, 0), "MULTI", "SELECT 16", "FLUSHDB", "EXEC", "GET place"));
    }

    @Test
    void loginNamesTheGroup() throws IOException {
        assertReplies("[OK, orders, shop]", "AUTH shop.orders pw", "GET place", "ACL WHOAMI");
        assertReplies("[OK, orders, RESET, default]", "AUTH default.orders any", "GET place", "RESET", "GET place");
        assertReplies(
                "[default, OK, orders, OK, default]",
                "GET place",
                "AUTH default.orders any",
                "GET place",
                "AUTH default.default any",
                "GET place");
        assertReplies(
                "[OK, OK, null, OK, OK, orders]",
                "AUTH shop.orders pw",
                "SELECT 1",
                "GET place",
                "AUTH shop.orders pw",
                "SELECT 0",
                "GET place");
        assertReplies("[OK, OK, QUEUED, [orders]]", "AUTH shop.orders pw", "MULTI", "GET place", "EXEC");
        RespTestClient client = connect(PLAIN, 1);
        client.call("HELLO", 2, "AUTH", "shop.orders", "pw");
        assertEquals("orders", client.call("GET", "place"));
    }

    @Test
    void userWithADotInItsNameTakesPrecedence() throws IOException {
        assertReplies(
                "[OK, default, OK, orders]",
                "AUTH ann.orders pw",
                "GET place",
                "AUTH ann.orders.orders pw",
                "GET place");
    }

    @Test
    void loginThatDoesNotReachItsGroupReachesNoOther() throws IOException {
        assertReplies(
                "[WRONGPASS, ERR, OK, default]", "AUTH shop.orders wrong", "FLUSHALL", "AUTH plain pw", "GET place");
        assertReplies("[NOPERM, ERR]", "AUTH shop.default pw", "FLUSHALL");
        assertReplies("[NOPERM, ERR]", "AUTH plain.orders pw", "FLUSHALL");
        assertReplies("[OK, NOTFOUND]", "AUTH default.order any", "FLUSHALL");
        assertReplies("[OK, NOTFOUND]", "AUTH default. any", "FLUSHALL");
        assertReplies("[OK, ERR, EXECABORT, default]", "MULTI", "AUTH shop.orders pw", "EXEC", "GET place");
    }

    @Test
    void loginFollowsItsGroupThroughADrop() throws IOException {
        PLAIN.createGroup("brief", "default", 0);
        RespTestClient client = connect(PLAIN, 0);
        assertEquals("[OK, OK]", pipeline(client, "AUTH default.brief any", "SET place brief"));
        assertEquals("[OK]", pipeline(client, "RAFT GROUP DROP brief"));
        assertEquals("[NOTFOUND]", pipeline(client, "FLUSHALL"));
        PLAIN.createGroup("brief", "default", 0);
        assertEquals("[null]", pipeline(client, "GET place"));
    }
}
