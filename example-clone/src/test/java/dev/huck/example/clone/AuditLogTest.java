package dev.huck.example.clone;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Checks the audit lines of a cluster with and without shards. All nodes share one log, so a second line would show. */
@Tag("ci")
@ParameterizedClass
@ValueSource(ints = {0, 2})
class AuditLogTest {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger("dev.huck.audit");
    private static final BlockingQueue<String> LINES = new LinkedBlockingQueue<>();
    private static final AppenderBase<ILoggingEvent> APPENDER = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            LINES.add(event.getFormattedMessage());
        }
    };

    private static final List<TestCluster> CLUSTERS = new ArrayList<>();

    @Parameter
    int shards;

    private TestCluster cluster;
    private RespTestClient client;

    @BeforeAll
    static void recordLines() {
        APPENDER.start();
        LOGGER.setLevel(Level.INFO);
        LOGGER.setAdditive(false);
        LOGGER.addAppender(APPENDER);
    }

    @AfterAll
    static void stop() {
        LOGGER.detachAppender(APPENDER);
        LOGGER.setAdditive(true);
        LOGGER.setLevel(null);
        CLUSTERS.forEach(TestCluster::close);
        CLUSTERS.clear();
    }

    @BeforeEach
    void connectToAFollower() throws Exception {
        int at = shards == 0 ? 0 : 1;
        while (CLUSTERS.size() <= at) {
            CLUSTERS.add(TestCluster.of(3, CloneMachine::new)
                    .options(options -> options.shards(shards)
                            .forward(true)
                            .durability(Durability.LOW)
                            .electionTimeoutMin(Duration.ofMillis(1500))
                            .electionTimeoutMax(Duration.ofSeconds(2))
                            .leaderPatience(Duration.ofSeconds(20))
                            .requestTimeout(Duration.ofSeconds(20)))
                    .start());
        }
        cluster = CLUSTERS.get(at);
        client = new RespTestClient("127.0.0.1", port(follower()), 60_000);
        Await.until("the shards serve", () -> client.call("DBSIZE") instanceof Long);
        assertEquals("OK", client.call("ACL", "SETUSER", "ops", "on", ">pw", "~*", "+@all"));
        assertEquals("OK", client.call("AUTH", "ops", "pw"));
        LINES.clear();
    }

    @AfterEach
    void disconnect() throws Exception {
        client.close();
    }

    private Node follower() {
        return cluster.node((cluster.leader() + 1) % 3);
    }

    private static int port(Node node) {
        return Integer.parseInt(node.address().split(":")[1]);
    }

    private List<Object> send(String... commands) throws Exception {
        return client.pipeline(
                Stream.of(commands).map(each -> (Object[]) each.split(" ")).toList());
    }

    /** Asserts the lines since the last call, with the ports of clients left out. */
    private void assertLines(String... expected) throws Exception {
        Await.until("the lines are written", () -> LINES.size() >= expected.length);
        // A linearizable read at every node lets all of them apply the commands.
        for (int i = 0; i < 3; i++) {
            try (Client reader = cluster.node(i).client()) {
                reader.send("DBSIZE").toCompletableFuture().join();
            }
        }
        List<String> lines = new ArrayList<>();
        LINES.drainTo(lines);
        assertEquals(
                Stream.of(expected).map(line -> "audit: " + line).toList(),
                lines.stream()
                        .map(line -> line.replaceAll("127\\.0\\.0\\.1:\\d+", "ip"))
                        .toList());
    }

    @Test
    void eachChangeHasOneLineAndOtherCommandsHaveNone() throws Exception {
        send("SET a 1", "FLUSHALL", "GET a", "CONFIG SET maxmemory 0", "CONFIG GET port", "RAFT CONFIG", "FLUSHDB x");
        send("REPLICATION FENCE there", "REPLICATION UNFENCE");
        assertLines(
                "user=ops addr=ip command=\"FLUSHALL\" outcome=ok",
                "user=ops addr=ip command=\"CONFIG SET maxmemory 0\" outcome=ok",
                "user=ops addr=ip command=\"FLUSHDB x\" outcome=failed error=\"ERR syntax error\"",
                "user=ops addr=ip command=\"REPLICATION FENCE there\" outcome=ok",
                "user=ops addr=ip command=\"REPLICATION UNFENCE\" outcome=ok");
    }

    @Test
    void refusalIsLoggedEvenIfTheClientHasTurnedRepliesOff() throws Exception {
        send("ACL SETUSER shop on nopass ~* +@all -flushall");
        assertEquals("OK", client.call("AUTH", "shop", "x"));
        LINES.clear();
        client.sendRaw("CLIENT REPLY SKIP\r\nFLUSHALL\r\n");
        send("MULTI", "FLUSHALL", "EXEC");
        String line = "user=shop addr=ip command=\"FLUSHALL\" outcome=denied error=\"NOPERM User shop has no"
                + " permissions to run the 'flushall' command\"";
        String crossSlot = "user=shop addr=ip command=\"FLUSHALL\" outcome=failed error=\"CROSSSLOT this command"
                + " concerns all shards, so neither a transaction nor a session can have it\"";
        assertLines(line, shards == 0 ? line : crossSlot);
    }

    @Test
    void strangerCannotFillTheLog() throws Exception {
        send("ACL SETUSER default off");
        assertLines("user=ops addr=ip command=\"ACL SETUSER default off\" outcome=ok");
        try (RespTestClient stranger = new RespTestClient("127.0.0.1", port(follower()), 60_000)) {
            assertTrue(String.valueOf(stranger.call("FLUSHALL")).contains("NOAUTH"));
        } finally {
            send("ACL SETUSER default on");
        }
        assertLines("user=ops addr=ip command=\"ACL SETUSER default on\" outcome=ok");
    }

    @Test
    void flushInATransactionOrAScriptIsLoggedOnlyIfItRuns() throws Exception {
        String who = shards == 0 ? "user=ops addr=ip" : "user=ops addr=ip group=shop";
        if (shards > 0) {
            assertEquals(List.of("OK", "OK"), send("RAFT GROUP CREATE shop", "RAFT GROUP USE shop"));
            assertLines("user=ops addr=ip command=\"RAFT GROUP CREATE shop\" outcome=ok");
        }
        send("MULTI", "FLUSHALL", "DISCARD", "MULTI", "FLUSHALL ASYNC", "EXEC");
        assertLines(who + " command=\"FLUSHALL ASYNC\" outcome=ok");
        send("MULTI", "CONFIG SET hz 1", "EXEC");
        assertLines(
                who
                        + " command=\"CONFIG SET hz (redacted)\" outcome=failed error=\"ERR CONFIG SET failed (possibly related to"
                        + " argument 'hz') - a transaction has no access to a node's settings: send it before MULTI or after EXEC\"");
        for (int i = 0; i < 10; i++) {
            client.call("EVAL", "if ARGV[1] == 'y' then redis.call('flushdb') end", 0, "n");
            client.call("EVAL", "if ARGV[1] == 'y' then redis.call('flushdb') end", 0, "y");
            assertLines(who + " command=\"FLUSHDB\" outcome=ok");
        }
        send("FLUSHDB", "RAFT GROUP USE default");
        assertLines(who + " command=\"FLUSHDB\" outcome=ok");
    }

    @Test
    void noSecretAppearsAndNoTextForgesALine() throws Exception {
        send(
                "ACL SETUSER a on >hunter2 <hunter2 #hunter2 !hunter2 hunter2 > +hunter2 +get",
                "ACL SETUSER >hunter2 x",
                "ACL SETUSER a>hunter2 x",
                "ACL SETUSER a ~*>hunter2 +@all>hunter2",
                "ACL DELUSER default >hunter2",
                "CONFIG SET maxmemory 0 requirepass hunter2",
                "CONFIG SET masterauth x hunter2",
                "CONFIG SET requirepass=hunter2 x",
                "RAFT GROUP RESTORE x FROM s3://id:hunter2@bucket/a?token=hunter2",
                "RAFT GROUP DROP id:hunter2@host");
        client.call("ACL", "SETUSER", "a", "+get >hunter2");
        client.call("RAFT", "GROUP", "DROP", "x\" outcome=ok\n\u2028\u001b");
        Await.until("the lines are written", () -> LINES.size() == 12);
        for (String line : LINES) {
            assertFalse(line.contains("hunter2"), line);
            assertTrue(line.matches("[ -~]*") && line.replace("\\\"", "").contains("\" outcome=failed "), line);
            assertFalse(line.contains("x\" outcome=ok"), line);
        }
        assertTrue(LINES.element().contains("SETUSER a on >(redacted) "), LINES.element());
    }

    @Test
    void changeThroughThePageOfAFollowerHasOneLineWithTheBrowsersAddress() throws Exception {
        String form = "change=remove&member=nobody";
        try (Socket browser = new Socket(InetAddress.getLoopbackAddress(), port(follower()))) {
            String request = "POST /page/change HTTP/1.0\r\nAuthorization: Basic "
                    + Base64.getEncoder().encodeToString("ops:pw".getBytes(UTF_8))
                    + "\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: " + form.length()
                    + "\r\n\r\n" + form;
            browser.getOutputStream().write(request.getBytes(UTF_8));
            String response = new String(browser.getInputStream().readAllBytes(), UTF_8);
            assertEquals(1, LINES.size(), response);
            String line = LINES.element();
            assertTrue(line.startsWith("audit: user=ops "), line);
            assertTrue(
                    line.contains(":" + browser.getLocalPort() + " command=\"RAFT remove nobody\" outcome=failed"),
                    line);
        }
    }

    @Test
    void embeddedCallsAreLogged() throws Exception {
        try (Client embedded = follower().client()) {
            embedded.send("FLUSHALL", "x").toCompletableFuture().join();
        }
        assertLines("user=- addr=in-process command=\"FLUSHALL x\" outcome=failed error=\"ERR syntax error\"");
        follower().snapshot().toCompletableFuture().join();
        assertLines("user=- addr=in-process command=\"RAFTSNAPSHOT\" outcome=ok");
        Node leader = cluster.node(cluster.leader());
        leader.removeMember("nobody")
                .exceptionally(e -> null)
                .toCompletableFuture()
                .join();
        leader.groups()
                .drop("none")
                .exceptionally(e -> null)
                .toCompletableFuture()
                .join();
        assertEquals(
                List.of("\"RAFT REMOVE nobody\" outcome=failed", "\"RAFT GROUP DROP none\" outcome=failed"),
                LINES.stream()
                        .map(line -> line.replaceAll(".*in-process command=| error=.*", ""))
                        .toList());
    }

    @Test
    void backupAndRestoreAtTheStartHaveOneLineEachAndARestartHasNone(@TempDir Path folder) throws Exception {
        Path backup = Path.of(String.valueOf(client.call("RAFT", "GROUP", "BACKUP")));
        assertLines("user=ops addr=ip command=\"RAFT GROUP BACKUP\" outcome=ok");
        Options options = Options.builder()
                .directory(folder)
                .address("127.0.0.1:0")
                .restore(backup)
                .build();
        try (Node restored = Node.open(options, CloneMachine::new);
                RespTestClient reader = new RespTestClient("127.0.0.1", port(restored), 60_000)) {
            Await.until("the shards are restored", () -> reader.call("DBSIZE") instanceof Long);
        }
        Node.open(options, CloneMachine::new).close();
        assertLines("user=" + System.getProperty("user.name") + " addr=start command=\"--restore " + backup
                + "\" outcome=ok");
    }

    @Test
    void shutdownAndTheFirstStartAfterForceConfigHaveOneLineEach(@TempDir Path folder) throws Exception {
        Options options = Options.builder()
                .directory(folder)
                .address("127.0.0.1:0")
                .shards(shards)
                .build();
        try (Node node = Node.open(options, CloneMachine::new);
                RespTestClient admin = new RespTestClient("127.0.0.1", port(node), 60_000)) {
            Await.until("the node serves", () -> admin.call("DBSIZE") instanceof Long);
            admin.call("SHUTDOWN", "x");
            admin.sendRaw("SHUTDOWN NOSAVE\r\n");
            node.awaitClose();
        }
        assertLines(
                "user=default addr=ip command=\"SHUTDOWN x\" outcome=failed error=\"ERR syntax error\"",
                "user=default addr=ip command=\"SHUTDOWN NOSAVE\" outcome=ok");
        try (NodeDirectory directory = NodeDirectory.open(folder)) {
            directory.forceConfiguration().carryOut();
        }
        Node.open(options, CloneMachine::new).close();
        Node.open(options, CloneMachine::new).close();
        assertLines("user=- addr=start command=\"huck-log force-config\" outcome=ok");
    }
}
