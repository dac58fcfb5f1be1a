package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Groups;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A stream or a waiting command ends when its user loses the right to it, and only then. */
@Tag("ci")
class LostRightsTest {
    @RegisterExtension
    static final TestCluster GROUPS = TestCluster.of(2, CloneMachine::new).options(options -> options.forward(true));

    @RegisterExtension
    static final TestCluster SHARDS = TestCluster.of(1, CloneMachine::new).options(options -> options.shards(2));

    /** Where a client sends its request. */
    enum Layout {
        LEADER(GROUPS, 0, Groups.DEFAULT),
        FOLLOWER(GROUPS, 1, Groups.DEFAULT),
        REPLICA(GROUPS, 0, "a"),
        RELAY(GROUPS, 1, "a"),
        SHARD(SHARDS, 0, Groups.DEFAULT);

        @SuppressWarnings("ImmutableEnumChecker") // the constant only names the cluster
        final TestCluster cluster;

        final int node;
        final String group;

        Layout(TestCluster cluster, int node, String group) {
            this.cluster = cluster;
            this.node = node;
            this.group = group;
        }

        RespTestClient connect(String... login) throws IOException {
            RespTestClient client = new RespTestClient(
                    Integer.parseInt(cluster.node(node).address().split(":", -1)[1]));
            for (String line : login) {
                run(client, line);
            }
            if (!group.equals(Groups.DEFAULT)) {
                run(client, "RAFT GROUP USE " + group);
            }
            return client;
        }
    }

    @BeforeAll
    static void createGroup() throws Exception {
        GROUPS.createGroup("a", Groups.DEFAULT, 0);
        Await.until("the shards", () -> !SHARDS.send("DBSIZE").isError());
    }

    private static String run(RespTestClient client, String line) throws IOException {
        Object reply = client.call((Object[]) line.split(" "));
        assertFalse(reply instanceof RespTestClient.ErrorReply, line + ": " + reply);
        return String.valueOf(reply);
    }

    static Stream<Arguments> requests() {
        return Stream.of(Layout.values())
                .flatMap(layout -> Stream.of(
                        Arguments.of(layout, "SUBSCRIBE news", "PUBLISH news shown", "-subscribe"),
                        Arguments.of(layout, "PSUBSCRIBE news*", "PUBLISH news shown", "-@pubsub"),
                        Arguments.of(layout, "MONITOR", "GET shown", "-monitor"),
                        Arguments.of(layout, "CLIENT TRACKING ON BCAST PREFIX shown", "INCR shown", "resetkeys ~other"),
                        Arguments.of(
                                layout, "CLIENT TRACKING ON BCAST PREFIX shown", "INCR shown", "-client|tracking")));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void streamOutlivesOtherChangesAndEndsWithItsRight(Layout layout, String request, String event, String revocation)
            throws IOException {
        try (RespTestClient admin = layout.connect()) {
            run(admin, "ACL SETUSER app reset on >secret ~shown* &* +@all");
            try (RespTestClient app = layout.connect("HELLO 3 AUTH app secret")) {
                run(app, request);
                run(admin, "ACL SETUSER app >second ~more -append");
                run(admin, event);
                while (!String.valueOf(app.receive()).contains("shown")) {
                    // A monitor also gets the other commands.
                }
                run(admin, "ACL SETUSER app " + revocation);
                app.readUntilClosed();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Layout.class)
    void blockedCommandOutlivesOtherChangesAndEndsWithItsRight(Layout layout) throws Exception {
        try (RespTestClient admin = layout.connect()) {
            run(admin, "ACL SETUSER app reset on >secret ~jobs +@all");
            try (RespTestClient app = layout.connect("AUTH app secret")) {
                block(app, admin);
                run(admin, "ACL SETUSER app ~more -append");
                run(admin, "RPUSH jobs shown");
                assertEquals("[jobs, shown]", String.valueOf(app.receive()));
                awaitBlocked(admin, 0);

                block(app, admin);
                run(admin, "ACL SETUSER app resetkeys ~more");
                assertEquals("", app.readUntilClosed());
                awaitBlocked(admin, 0);
            }
        }
    }

    private static void block(RespTestClient app, RespTestClient admin) throws Exception {
        app.send("BLPOP", "jobs", 0);
        awaitBlocked(admin, 1);
    }

    private static void awaitBlocked(RespTestClient admin, int count) throws Exception {
        Await.until(count + " blocked clients", () -> run(admin, "INFO clients").contains("blocked_clients:" + count));
    }

    @Test
    void answeredCommandNeedsNoRight() throws IOException {
        try (RespTestClient admin = Layout.LEADER.connect()) {
            run(admin, "ACL SETUSER app reset on >secret ~done +@all");
            run(admin, "RPUSH done 1");
            try (RespTestClient app = Layout.LEADER.connect("AUTH app secret")) {
                run(app, "BLPOP done 0");
                run(admin, "ACL SETUSER app resetkeys");
                run(admin, "INCR later");
                assertEquals("PONG", run(app, "PING"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "RELAY"})
    void feedReadEndsWithTheRightToAllKeys(Layout layout) throws IOException {
        try (RespTestClient admin = layout.connect()) {
            run(admin, "ACL SETUSER app reset on >secret ~* +@all");
            try (RespTestClient app = layout.connect("AUTH app secret")) {
                app.sendRaw("RAFT FEED INFO\r\nRAFT FEED READ 0 BLOCK 0\r\n");
                assertTrue(app.receive() instanceof List);
                run(admin, "ACL SETUSER app resetkeys ~some");
                assertEquals("", app.readUntilClosed());
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "REPLICA"})
    void replicationEndsWhenLoadedRulesLackIt(Layout layout) throws IOException {
        try (RespTestClient admin = layout.connect()) {
            run(admin, "ACL SETUSER app reset on >secret ~* +@all");
            try (RespTestClient app = layout.connect("AUTH app secret")) {
                assertTrue(run(app, "PSYNC ? -1").startsWith("FULLRESYNC"));
                Files.writeString(
                        GROUPS.directory(0).resolve("users.acl"),
                        "user default on nopass ~* &* +@all\nuser app on >secret ~* +@all -psync\n");
                run(admin, "ACL LOAD");
                app.readUntilClosed();
            }
        }
    }
}
