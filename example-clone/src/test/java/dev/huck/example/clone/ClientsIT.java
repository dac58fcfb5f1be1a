package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanIterator;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.AbstractTransaction;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClient;

/** Tests that unmodified Redis clients with default settings connect, work and log no warnings. */
@Tag("ci")
class ClientsIT {
    private static final Path NODE_CLIENT = Path.of("src", "test", "node").toAbsolutePath();

    @TempDir
    static Path folder;

    private static ClusterProcesses cluster;
    private static NodeProcess node;

    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();
    private final Logger root = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);

    @BeforeAll
    static void start() throws Exception {
        cluster = ClusterProcesses.withStableLeader(folder);
        node = cluster.grow(3).awaitLeader();
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
    }

    @BeforeEach
    void listen() {
        root.setLevel(Level.WARN);
        warnings.start();
        root.addAppender(warnings);
    }

    @AfterEach
    void assertNoWarningsLogged() {
        root.detachAppender(warnings);
        assertEquals(
                List.of(),
                warnings.list.stream().map(ILoggingEvent::getFormattedMessage).toList());
    }

    @Test
    void jedisWorksWithItsDefaults() {
        try (RedisClient jedis = RedisClient.create("127.0.0.1", node.port())) {
            assertEquals("OK", jedis.set("jedis", "value"));
            assertEquals("value", jedis.get("jedis"));
            assertEquals(1, jedis.incr("jedis:n"));
            assertEquals(List.of("value", "1"), jedis.mget("jedis", "jedis:n"));
            assertEquals(2, jedis.del("jedis", "jedis:n"));
            assertEquals(Map.of("save", ""), jedis.configGet("save"));
        }
    }

    @Test
    void legacyJedisApiWorksWithItsDefaults() {
        try (Jedis jedis = new Jedis("127.0.0.1", node.port())) {
            assertEquals("PONG", jedis.ping());
            assertEquals("OK", jedis.set("jedis:old", "value"));
            assertEquals("value", jedis.getDel("jedis:old"));
        }
    }

    @Test
    void lettuceWorksWithItsDefaults() {
        io.lettuce.core.RedisClient client = io.lettuce.core.RedisClient.create("redis://127.0.0.1:" + node.port());
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            RedisCommands<String, String> commands = connection.sync();
            assertEquals("OK", commands.set("lettuce", "value"));
            assertEquals("value", commands.get("lettuce"));
            assertEquals(5, commands.incrby("lettuce:n", 5));
            assertEquals(List.of("lettuce", "lettuce:n"), commands.keys("lettuce*"));
            assertEquals(2, commands.del("lettuce", "lettuce:n"));
        } finally {
            client.shutdown();
        }
    }

    @Test
    void nodeRedisWorksWithItsDefaults() throws Exception {
        requireNodeRedis();
        ProcessResult run = run("", "node", NODE_CLIENT.resolve("client.mjs").toString(), "" + node.port());
        assertEquals("", run.err);
        assertEquals("value 7 null\n", run.out);
        assertEquals(0, run.code);
    }

    private static void requireNodeRedis() {
        RequiredPrograms.require("node");
        if (!Files.isDirectory(NODE_CLIENT.resolve("node_modules"))) {
            RequiredPrograms.skip("node-redis is not installed: run npm ci in example-clone/src/test/node");
        }
    }

    @Test
    void redisCliRunsSingleCommands() throws Exception {
        assertEquals("OK\n", cli("SET", "cli", "a value"));
        assertEquals("a value\n", cli("GET", "cli"));
        assertEquals("a value\n", cli("-3", "GET", "cli"));
        assertEquals("1\n", cli("DEL", "cli"));
        assertEquals("\n", cli("GET", "cli"));
        assertEquals("hello\n", cli("ECHO", "hello"));
        assertTrue(cli("INFO").contains("redis_version:"), "no version in INFO");
    }

    @Test
    void redisCliGetsCommandHelpFromTheNode() throws Exception {
        RequiredPrograms.require("redis-cli");
        ProcessResult run = run("help mset\nset hinted yes\nget hinted\n", "redis-cli", "-p", "" + node.port());
        assertEquals("", run.err);
        assertTrue(run.out.contains("OK") && run.out.contains("yes"), run.out);
        String docs = cli("COMMAND", "DOCS", "set");
        assertTrue(docs.contains("Sets the value of a key."), docs);
    }

    @Test
    void redisCliPipeModeLoadsDataInBulk() throws Exception {
        RequiredPrograms.require("redis-cli");
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 2_000; i++) {
            lines.append("SET bulk:").append(i).append(' ').append(i).append("\r\n");
        }
        ProcessResult run = run(lines.toString(), "redis-cli", "-p", "" + node.port(), "--pipe");
        assertEquals("", run.err);
        assertTrue(run.out.contains("errors: 0, replies: 2000"), run.out);
        assertEquals("1999\n", cli("GET", "bulk:1999"));
    }

    @Test
    void redisBenchmarkRunsWithoutAWarning() throws Exception {
        RequiredPrograms.require("redis-benchmark");
        ProcessResult run = run(
                "",
                "redis-benchmark",
                "-p",
                "" + node.port(),
                "-t",
                "ping,set,get,incr,mset",
                "-n",
                "2000",
                "-c",
                "10",
                "-q");
        assertEquals(0, run.code, run.err);
        assertFalse((run.out + run.err).contains("WARNING"), run.out + run.err);
        assertFalse((run.out + run.err).contains("rror"), run.out + run.err);
    }

    @Test
    void transactionsRunUnlessAWatchedKeyHasChanged() {
        try (Jedis jedis = new Jedis("127.0.0.1", node.port());
                RedisClient other = RedisClient.create("127.0.0.1", node.port())) {
            jedis.set("stock", "5");
            jedis.watch("stock");
            try (AbstractTransaction transaction = jedis.multi()) {
                transaction.decr("stock");
                transaction.lpush("sold", "chair");
                assertEquals(List.of(4L, 1L), transaction.exec());
            }
            jedis.watch("stock");
            other.decr("stock");
            try (AbstractTransaction transaction = jedis.multi()) {
                transaction.decr("stock");
                assertNull(transaction.exec());
            }
            assertEquals("3", jedis.get("stock"));
        }
    }

    @Test
    void lettuceScansAllKeysAndSeesThemExpire() throws Exception {
        io.lettuce.core.RedisClient client = io.lettuce.core.RedisClient.create("redis://127.0.0.1:" + node.port());
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            RedisCommands<String, String> commands = connection.sync();
            for (int i = 0; i < 100; i++) {
                commands.set("scanned:" + i, "value", SetArgs.Builder.px(60_000));
            }
            ScanArgs some = ScanArgs.Builder.matches("scanned:*").limit(7);
            assertEquals(
                    100, ScanIterator.scan(commands, some).stream().distinct().count());
            for (int i = 0; i < 100; i++) {
                assertTrue(commands.pexpire("scanned:" + i, 1));
            }
            ClusterProcesses.await("no keys", () -> commands.keys("scanned:*").isEmpty() ? commands : null);
        } finally {
            client.shutdown();
        }
    }

    private record ProcessResult(int code, String out, String err) {}

    private static String cli(String... words) throws Exception {
        RequiredPrograms.require("redis-cli");
        String[] command = new String[words.length + 3];
        command[0] = "redis-cli";
        command[1] = "-p";
        command[2] = "" + node.port();
        System.arraycopy(words, 0, command, 3, words.length);
        ProcessResult run = run("", command);
        assertEquals("", run.err);
        assertEquals(0, run.code, run.out);
        return run.out;
    }

    private static ProcessResult run(String input, String... command) throws IOException, InterruptedException {
        Path in = Files.writeString(folder.resolve("client.in"), input);
        Path out = folder.resolve("client.out");
        Path err = folder.resolve("client.err");
        Process process = new ProcessBuilder(command)
                .redirectInput(in.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        if (!process.waitFor(120, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("no end: " + String.join(" ", command));
        }
        return new ProcessResult(
                process.exitValue(),
                Files.readString(out, StandardCharsets.UTF_8),
                Files.readString(err, StandardCharsets.UTF_8));
    }
}
