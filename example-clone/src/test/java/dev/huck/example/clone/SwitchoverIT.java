package dev.huck.example.clone;

import static dev.huck.example.clone.ClusterPortFixture.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HostPort;
import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Durability;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a switch, a promotion and an export leave nothing behind unnoticed, and what clients of the old cluster get. */
@Tag("long")
class SwitchoverIT {
    private static final int INCOMPLETE = 4;

    @TempDir
    Path folder;

    private final List<AutoCloseable> started = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (int i = started.size() - 1; i >= 0; i--) {
            started.get(i).close();
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        started.add(resource);
        return resource;
    }

    private TestCluster start(int nodes, int shards) throws Exception {
        TestCluster cluster = own(TestCluster.of(nodes, CloneMachine::new)
                .options(options -> options.durability(Durability.MEDIUM).shards(shards))
                .start());
        int port = port(cluster, 0);
        Await.until("the shards", () -> shards == 0 || ask(port, "INFO cluster").contains("shards:"));
        for (int shard = -1; shard < shards; shard++) {
            String use = "RAFT GROUP USE " + (shard < 0 ? "default" : "shard-" + shard);
            Await.until(
                    "the newest command version",
                    () -> ask(port, use, "IMPORT STATUS").contains("command-version, 7"));
        }
        return cluster;
    }

    private static int port(TestCluster cluster, int node) {
        return HostPort.parse(cluster.node(node).address()).orElseThrow().port();
    }

    private static RespTestClient connect(int port) throws IOException {
        return new RespTestClient("127.0.0.1", port, (int) Await.TIMEOUT.toMillis());
    }

    private static String ask(int port, String... lines) throws IOException {
        try (RespTestClient client = connect(port)) {
            return pipeline(client, lines);
        }
    }

    private BackgroundProgram run(String line) throws IOException {
        return own(new BackgroundProgram(
                folder,
                Map.of("HUCK_JVM", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx64m"),
                (BackgroundProgram.CLONE + " " + line).split(" ")));
    }

    private static String follow(int source, int target) {
        return "follow " + source + " --to " + target;
    }

    private static void assertContains(Object text, String... parts) {
        for (String part : parts) {
            assertTrue(String.valueOf(text).contains(part), () -> part + " is not in " + text);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void oldClusterServesNobodyUntilTheDataComesBack(int shards) throws Exception {
        TestCluster cluster = start(2, shards);
        int old = port(cluster, 0);
        int other = port(cluster, 1);
        if (shards > 0) { // The other node relays the commands for the key a.
            String first = cluster.node(0).address();
            assertEquals("[OK]", ask(old, "RAFT GROUP PLACE shard-1 " + first));
        }
        int target = port(start(1, 0), 0);
        assertEquals("[OK, OK]", ask(old, "SET a 1", "SET b 1"));
        RespTestClient worker = own(connect(other));
        RespTestClient reader = own(connect(old));
        RespTestClient subscriber = own(connect(other));
        RespTestClient cache = own(connect(other));
        worker.send("BLPOP", "{a}jobs", 0);
        reader.send("XREAD", "BLOCK", 0, "STREAMS", "{b}events", "$");
        subscriber.call("SUBSCRIBE", "news");
        RespTestClient invalidations = own(connect(other));
        Object id = invalidations.call("CLIENT", "ID");
        invalidations.call("SUBSCRIBE", "__redis__:invalidate");
        assertEquals("[OK, 1]", pipeline(cache, "CLIENT TRACKING ON REDIRECT " + id, "GET a"));
        RespTestClient tracking = own(connect(other));
        tracking.sendRaw("HELLO 3\r\nCLIENT TRACKING ON\r\nGET a\r\n");

        run(follow(old, target)).awaitText("up to date");
        String output = run(follow(old, target) + " --switch").assertExits(0, "has all data,");
        assertFalse(output.contains("warning"), output);

        String moved = "READONLY the data has moved to 127.0.0.1:" + target;
        assertContains(worker.receive(), moved);
        assertContains(reader.receive(), moved);
        assertEquals("", subscriber.readUntilClosed());
        invalidations.readUntilClosed();
        tracking.send("GET", "a");
        tracking.send("QUIT");
        assertContains(tracking.readUntilClosed(), "invalidate", moved);
        assertServesNobody(old);
        assertServesNobody(other);
        cluster.kill(1);
        cluster.restart(1);
        assertServesNobody(other);

        assertEquals("[2]", ask(target, "INCR a"));
        run(follow(target, old) + " --replace").awaitText("up to date");
        run(follow(target, old) + " --switch").assertExits(0, "switched");
        assertEquals("[3, 1, 0]", ask(other, "INCR a", "GET b", "PUBLISH news back"));
        assertServesNobody(target);
    }

    private static void assertServesNobody(int port) throws Exception {
        // A node that has just started answers with other errors, and learns of the fence as it applies its log.
        Await.until(
                "the fence",
                () -> ask(port, "GET a", "GET b", "PUBLISH news 1").equals("[READONLY, READONLY, READONLY]"));
        for (String line : List.of("MGET a b", "DBSIZE", "SCAN 0", "EVAL_RO return(1) 1 a", "SUBSCRIBE news")) {
            assertEquals("[READONLY]", ask(port, line), line);
        }
        for (String level : List.of("LOW", "MEDIUM", "HIGH")) {
            assertEquals("[OK, READONLY, READONLY]", ask(port, "RAFT READ " + level, "GET a", "GET b"), level);
        }
        assertContains(ask(port, "MULTI", "GET a", "EXEC"), "EXECABORT]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void groupsUsersAndSettingsStopASwitchUntilTheyAreEqualOrLeftKnowingly(int shards) throws Exception {
        int old = port(start(1, shards), 0);
        int target = port(start(1, 0), 0);
        String switchOver = follow(old, target) + " --switch";
        assertEquals("[OK]", ask(old, "RAFT GROUP CREATE early REPLICAS 1"));
        run(follow(old, target)).assertExits(INCOMPLETE, "fenced: early.");
        assertEquals("[OK]", ask(old, "RAFT GROUP DROP early"));
        run(follow(old, target)).awaitText("up to date");

        String user = "ACL SETUSER app on >secret +get";
        String setting = "CONFIG SET notify-keyspace-events Ex";
        assertEquals("[OK, OK, OK]", ask(old, "RAFT GROUP CREATE orders REPLICAS 1", user, setting));
        assertEquals("[OK]", ask(target, "ACL SETUSER deleted on >leaked +@all"));
        assertContains(
                run(switchOver).assertExits(INCOMPLETE, "--without groups,users,settings"),
                "fenced: orders.",
                "the cluster: app, deleted.",
                "CONFIG SET notify-keyspace-events");
        assertEquals("[OK]", ask(old, "SET a 1"));

        assertEquals("[OK, 1, OK]", ask(target, user, "ACL DELUSER deleted", setting));
        run(switchOver + " --without groups").assertExits(0, "all data (without groups)");
        assertEquals("[READONLY, OK, OK]", ask(old, "GET a", "RAFT GROUP USE orders", "SET order 1"));
    }

    @Test
    void promotionNamesAGroupThatWasCreatedWhileTheStandbyFollowed() throws Exception {
        int source = port(start(1, 0), 0);
        int standby = port(start(1, 0), 0);
        try (BackgroundProgram follow = run(follow(source, standby))) {
            follow.awaitText("up to date");
            assertEquals("[OK]", ask(source, "RAFT GROUP CREATE orders REPLICAS 1"));
            Await.until("the record", () -> ask(standby, "IMPORT STATUS").contains("orders"));
        }
        try (BackgroundProgram follow = run(follow(source, standby))) {
            follow.awaitText("up to date"); // A restarted service goes on protecting the other data.
        }
        run("promote --to " + standby).assertExits(INCOMPLETE, "fenced: orders.");
        assertEquals("[READONLY]", ask(standby, "SET a 1"));
        run("promote --without groups --to " + standby).assertExits(0, "promoted");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void exportSavesGroupsUsersAndSettingsInPrivateFiles(int shards) throws Exception {
        int port = port(start(1, shards), 0);
        ask(port, "CONFIG SET maxmemory 1gb maxmemory-policy allkeys-lru", "RAFT GROUP CREATE orders REPLICAS 1");
        ask(port, "ACL SETUSER saver on >secret +ping +info +raftpeers +raft|group|use +sync");
        assertEquals("[OK, OK]", ask(port, "RAFT GROUP USE orders", "SET order paid"));
        Path dumps = folder.resolve("dumps");
        run("export " + dumps + " --from redis://saver:secret@127.0.0.1:" + port)
                .assertExits(INCOMPLETE, "needs +raft|group|names");
        run("export " + dumps + " --from " + port).assertExits(0, "exported " + (Math.max(1, shards) + 1) + " dumps");

        try (Stream<Path> files = Files.walk(dumps)) {
            for (Path file : files.toList()) {
                assertTrue(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                        .endsWith("------"));
            }
        }
        assertContains(Files.readString(dumps.resolve("users.acl")), "user saver on ", "+sync");
        int target = port(start(1, 0), 0);
        String importOrders = "import " + dumps.resolve("orders.group") + " --replace --to " + target;
        run(importOrders).assertExits(0, "imported 1 key");
        try (RespTestClient client = connect(target)) {
            assertEquals(
                    "OK",
                    client.sendRaw(Files.readString(dumps.resolve("settings.txt")))
                            .receive());
        }
        run(importOrders).assertExits(1, "CONFIG SET maxmemory 0");
        run(follow(port, target) + " --replace").assertExits(1, "CONFIG SET maxmemory 0");
        assertEquals("[paid]", ask(target, "GET order"));
    }

    @Test
    void switchFromRedisNamesItsUsersReleasesItsBlockedClientsAndSaysThatItAnswersReads() throws Exception {
        RequiredPrograms.require("redis-server");
        int redis = own(new ReferenceRedisServer(folder)).port();
        int target = port(start(1, 0), 0);
        String[] changes = {
            "ACL SETUSER app on >secret +get", "CONFIG SET notify-keyspace-events xEK maxmemory-policy allkeys-lru"
        };
        assertEquals("[OK, OK]", ask(redis, changes));
        RespTestClient worker = own(connect(redis));
        worker.send("BLPOP", "jobs", 0);
        run(follow(redis, target)).awaitText("up to date");
        run(follow(redis, target) + " --switch").assertExits(INCOMPLETE, "--without users,settings");
        assertEquals("[OK, OK]", ask(target, changes));
        run(follow(redis, target) + " --switch").assertExits(0, "still answers reads");
        assertContains(worker.receive(), "UNBLOCKED");
    }
}
