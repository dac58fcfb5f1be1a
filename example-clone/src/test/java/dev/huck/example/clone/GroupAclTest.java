package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests users that are limited to groups, through the node with the groups' only replicas and through the relay. */
@Tag("long")
class GroupAclTest {
    private static final String RUN = "return redis.pcall(unpack(ARGV))";

    @RegisterExtension
    static final TestCluster CLUSTER = TestCluster.of(2, CloneMachine::new).options(options -> options.forward(true));

    @BeforeAll
    static void createGroups() {
        for (String name : List.of("a", "b")) {
            CLUSTER.node(0)
                    .groups()
                    .create(name, "default", List.of(CLUSTER.node(0).address()))
                    .toCompletableFuture()
                    .join();
        }
    }

    private static RespTestClient connect(int node) throws IOException {
        return new RespTestClient(Integer.parseInt(CLUSTER.node(node).address().split(":", -1)[1]));
    }

    private static String ask(RespTestClient client, String line) throws IOException {
        Object reply = client.call((Object[]) line.split(" "));
        return reply instanceof RespTestClient.ErrorReply error ? error.message() : String.valueOf(reply);
    }

    /** Changes the user {@code app}, and waits until both nodes have applied the change. */
    private static void setRules(String rules) throws IOException {
        for (int node = 0; node < 2; node++) {
            try (RespTestClient owner = connect(node)) {
                if (node == 0) {
                    assertEquals("OK", ask(owner, "ACL SETUSER app reset on >secret " + rules));
                }
                ask(owner, "RAFT GROUP NAMES");
            }
        }
    }

    private static RespTestClient logIn(int node) throws IOException {
        RespTestClient app = connect(node);
        assertEquals("OK", ask(app, "AUTH app secret"));
        return app;
    }

    private static void assertDenied(RespTestClient client, String... lines) throws IOException {
        for (String line : lines) {
            String reply = ask(client, line);
            assertTrue(reply.startsWith("NOPERM"), line + ": " + reply);
        }
    }

    @Test
    void userWorksInItsGroupAndSeesNoOther() throws IOException {
        setRules("group=a ~* &* +@all");
        for (int node = 0; node < 2; node++) {
            try (RespTestClient app = logIn(node)) {
                assertEquals("PONG", ask(app, "PING"));
                assertEquals("OK", ask(app, "CLIENT SETNAME mine"));
                assertEquals("NOPERM User app has no permissions to access the 'default' group", ask(app, "GET k"));
                assertDenied(app, "SUBSCRIBE c", "INFO", "FLUSHALL", "RAFT GROUP USE b", "RAFT GROUP USE missing");
                assertEquals("[a]", ask(app, "RAFT GROUP NAMES"));
                assertFalse(ask(app, "RAFT GROUP LIST").contains("name, b"));
                assertTrue(ask(app, "RAFT GROUP STATUS").contains("replicas, 1,"));
                assertEquals("OK", ask(app, "RAFT GROUP USE a"));
                assertEquals("OK", ask(app, "SET k v"));
                assertEquals("OK", ask(app, "CLIENT SETNAME other"));
                assertDenied(app, "RAFT GROUP DROP b", "RAFT GROUP CREATE c");
                assertDenied(
                        app,
                        "ACL SETUSER app allgroups",
                        "CLIENT KILL ID 9999",
                        "CONFIG SET maxclients 1",
                        "RAFT GROUP USE default");
                assertEquals("OK", ask(app, "RAFT GROUP USE a"));
                assertEquals("v", ask(app, "GET k"));
            }
        }
    }

    @Test
    void loginAfterSelectingAForbiddenGroupGivesNoRightsThere() throws IOException {
        setRules("group=a,default ~* &* +@all");
        for (int node = 0; node < 2; node++) {
            try (RespTestClient app = connect(node)) {
                assertEquals("OK", ask(app, "RAFT GROUP USE b"));
                assertEquals("OK", ask(app, "AUTH app secret"));
                assertDenied(app, "GET k", "SET k v", "PUBLISH c m");
            }
        }
    }

    @Test
    void subscriberIsDisconnectedWhenItsUserLosesTheGroup() throws IOException {
        for (int node = 0; node < 2; node++) {
            setRules("group=a,b ~* &* +@all");
            try (RespTestClient loses = logIn(node);
                    RespTestClient keeps = logIn(node);
                    RespTestClient waits = logIn(node)) {
                ask(loses, "RAFT GROUP USE a");
                assertEquals("[subscribe, c, 1]", ask(loses, "SUBSCRIBE c"));
                ask(keeps, "RAFT GROUP USE b");
                assertEquals("[subscribe, c, 1]", ask(keeps, "SUBSCRIBE c"));

                setRules("group=b ~* &* +@all");

                assertEquals("", loses.readUntilClosed());
                assertEquals("[pong, ]", ask(keeps, "PING"));
                assertEquals("PONG", ask(waits, "PING"));
            }
        }
    }

    @Test
    void scriptHasItsCallersRightsInAnotherGroup() throws IOException {
        for (String rules : List.of("~app:* +@all -del", "group=b ~* +@all (group=a ~app:* +@all -del)")) {
            setRules(rules);
            for (int node = 0; node < 2; node++) {
                try (RespTestClient app = logIn(node)) {
                    ask(app, "RAFT GROUP USE a");
                    assertEquals("OK", app.call("EVAL", RUN, 0, "SET", "app:1", "v"));
                    assertEquals(
                            new RespTestClient.ErrorReply("ERR ACL failure in script: No permissions to access a key"),
                            app.call("EVAL", RUN, 0, "SET", "forbidden", "v"));
                    assertEquals(
                            new RespTestClient.ErrorReply(
                                    "ERR ACL failure in script: User app has no permissions to run the 'del' command"),
                            app.call("EVAL", RUN, 0, "DEL", "app:1"));
                }
            }
        }
        try (RespTestClient owner = connect(0)) {
            String log = ask(owner, "ACL LOG");
            assertTrue(log.contains("context, lua, object, forbidden, username, app,"), log);
            assertTrue(ask(owner, "ACL GETUSER app").contains("groups, b"));
        }
    }
}
