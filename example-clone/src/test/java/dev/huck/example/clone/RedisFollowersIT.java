package dev.huck.example.clone;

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
import dev.huck.raft.api.Redirect;
import dev.huck.raft.testkit.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests real servers and {@code redis-cli} as followers: their links, and what happens at a command that they lack. */
@Tag("ci")
class RedisFollowersIT {
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void close() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(resource);
        return resource;
    }

    private TestCluster start(int nodes, Redirect redirect) {
        return open(TestCluster.of(nodes, CloneMachine::new)
                .options(options -> options.durability(Durability.LOW).redirect(redirect))
                .start());
    }

    private static int port(TestCluster cluster, int node) {
        return HostPort.parse(cluster.node(node).address()).orElseThrow().port();
    }

    private static String send(int port, String... lines) throws IOException {
        try (RespTestClient client = new RespTestClient(port)) {
            return ClusterPortFixture.pipeline(client, lines);
        }
    }

    private static String field(int port, String name) throws IOException {
        Matcher line = Pattern.compile("\n" + name + ":(.*)").matcher(send(port, "INFO replication"));
        return line.find() ? line.group(1) : "";
    }

    private ReferenceRedisServer follow(String program, int master) throws Exception {
        ReferenceRedisServer follower = open(new ReferenceRedisServer(
                program, folder, "--propagation-error-behavior", "panic", "--replicaof", "127.0.0.1", "" + master));
        Await.until(
                "the link", () -> field(follower.port(), "master_link_status").equals("up"));
        return follower;
    }

    private String log() throws IOException {
        return Files.readString(folder.resolve("redis.log"));
    }

    private long dumps() throws IOException {
        return Pattern.compile("Full resync from").matcher(log()).results().count();
    }

    private static void awaitReply(ReferenceRedisServer follower, String line, String reply) throws Exception {
        Await.until(line + " gives " + reply, () -> send(follower.port(), line).equals(reply));
    }

    @ParameterizedTest
    @EnumSource(Redirect.class)
    void replicaFollowsANodeThatDoesNotLead(Redirect redirect) throws Exception {
        RequiredPrograms.requireRedis88();
        TestCluster cluster = start(3, redirect);
        int attached = (cluster.leader() + 1) % 3;
        ReferenceRedisServer redis = follow("redis-server", port(cluster, attached));
        cluster.killLeader();
        cluster.send("SET", "key", "value");
        awaitReply(redis, "GET key", "[value]");
        assertEquals(1, dumps());
    }

    @Test
    void infoRoleAndWaitShowAReplicaAsRedisDoes() throws Exception {
        RequiredPrograms.requireRedis88();
        int port = port(start(1, Redirect.MOVED), 0);
        ReferenceRedisServer redis = follow("redis-server", port);
        assertEquals("[OK, 1]", send(port, "SET key " + "x".repeat(100_000), "WAIT 1 60000"));
        assertEquals("[100000]", send(redis.port(), "STRLEN key"));
        assertEquals("1", field(port, "connected_slaves"));
        assertTrue(field(port, "slave0")
                .matches("ip=127.0.0.1,port=" + redis.port() + ",state=online,offset=10\\d{4},lag=\\d"));
        assertEquals(field(redis.port(), "master_replid"), field(port, "master_replid"));
        long replica = Long.parseLong(field(redis.port(), "slave_repl_offset"));
        assertTrue(Long.parseLong(field(port, "master_repl_offset")) >= replica);
        assertTrue(send(port, "ROLE").contains("[127.0.0.1, " + redis.port() + ", 10"));
        send(redis.port(), "REPLICAOF NO ONE");
        Await.until("no replica", () -> field(port, "connected_slaves").equals("0"));
    }

    @Test
    void lateReplicaKeepsFieldsWhoseTtlWasRemovedOrExtended() throws Exception {
        RequiredPrograms.requireRedis88();
        int port = port(start(1, Redirect.MOVED), 0);
        ReferenceRedisServer redis = follow("redis-server", port);
        // The replica gets the transaction after the first deadline has passed, because the script takes longer.
        send(
                port,
                "MULTI",
                "HSETEX hash PX 1 FIELDS 3 a 1 b 2 c 3",
                "HPERSIST hash FIELDS 1 a",
                "HEXPIRE hash 1000 FIELDS 1 b",
                "HGETEX hash PERSIST FIELDS 1 c",
                "EVAL return(#string.rep('x',3e6):gsub('x','y')) 0",
                "SET end 1",
                "EXEC");
        awaitReply(redis, "GET end", "[1]");
        assertEquals("[[1, 2, 3]]", send(redis.port(), "HMGET hash a b c"));
    }

    @Test
    void redis70NeverSkipsACommandThatItLacks() throws Exception {
        String program = RequiredPrograms.requireRedis70();
        int port = port(start(1, Redirect.MOVED), 0);
        // The second read gives the consumer an active time, which the dumps of Redis 7.0 can't hold.
        send(port, "XGROUP CREATE jobs g 0 MKSTREAM", "XREADGROUP GROUP g idle STREAMS jobs >", "HSET hash field 1");
        ReferenceRedisServer redis = follow(program, port);
        send(port, "HEXPIRE hash 1000 FIELDS 1 field", "SET later 1");
        Await.until("the reason in the replica's log", () -> log().contains("need Redis 7.4"));
        assertEquals("down", field(redis.port(), "master_link_status"));
        assertFalse(log().contains("CRITICAL"), log());
    }

    @Test
    void newRedisProvesOnceThatItHasANewCommand() throws Exception {
        RequiredPrograms.requireRedis88();
        int port = port(start(1, Redirect.MOVED), 0);
        ReferenceRedisServer redis = follow("redis-server", port);
        send(port, "HSET hash field 1", "HEXPIRE hash 1000 FIELDS 1 field", "XADD jobs IDMP p 1 * f v");
        awaitReply(redis, "XLEN jobs", "[1]");
        send(redis.port(), "CLIENT KILL TYPE master");
        send(port, "XADD jobs IDMP p 2 * f v");
        awaitReply(redis, "XLEN jobs", "[2]");
        assertEquals(2, dumps());
    }

    @Test
    @Tag("long")
    void valkeyGetsItsOwnFormatAndIsRefusedWhatItLacks() throws Exception {
        String program = NewerServersIT.programs().stream()
                .filter(each -> each.endsWith("valkey-server"))
                .findAny()
                .orElse("valkey-server");
        RequiredPrograms.require(program);
        int port = port(start(1, Redirect.MOVED), 0);
        send(port, "HSET hash a 1 b 2", "HEXPIREAT hash 4000000000 FIELDS 1 a");
        ReferenceRedisServer valkey = follow(program, port);
        send(port, "HEXPIREAT hash 4000000001 FIELDS 1 b");
        awaitReply(valkey, "HEXPIRETIME hash FIELDS 2 a b", "[[4000000000, 4000000001]]");
        send(port, "XADD jobs IDMP p 1 * f v");
        Await.until("the reason in the replica's log", () -> log().contains("need Redis 8.6"));
        assertEquals("[2, 0]", send(valkey.port(), "HLEN hash", "EXISTS jobs"));
        send(port, "DEL jobs", "SET later 1");
        awaitReply(valkey, "GET later", "[1]");
    }

    @Test
    void redisCliLogsCommandsThroughAChangeOfLeaderAndDownloadsFunctions() throws Exception {
        RequiredPrograms.requireRedis88();
        TestCluster cluster = start(3, Redirect.MOVED);
        int port = port(cluster, (cluster.leader() + 1) % 3);
        BackgroundProgram cli = open(new BackgroundProgram(folder, "redis-cli", "-p", port, "--replica"));
        cli.awaitText("\"ping\"");
        cluster.killLeader();
        cluster.send("SET", "key", "value");
        cli.awaitText("\"set\",\"key\",\"value\"");

        cluster.send("FUNCTION", "LOAD", RedisTestData.LIBRARY);
        Path file = folder.resolve("functions.rdb");
        new BackgroundProgram(folder, "redis-cli", "-p", port, "--functions-rdb", file).assertExits(0, "success");
        String dump = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertTrue(dump.contains("register_function") && !dump.contains("value"), dump);
    }

    @Test
    void shardsOwnPortCanBeFollowedAndBackedUp() throws Exception {
        RequiredPrograms.requireRedis88();
        ClusterPortFixture shards = open(new ClusterPortFixture(3));
        int master = shards.port(shards.leader(1), 1);
        ClusterPortFixture.pipeline(
                shards.connectToUsualPort(0), "SET a in-shard-2", "SET b in-shard-0", "SET c in-shard-1");
        ReferenceRedisServer redis = follow("redis-server", master);
        assertEquals("[1, 3]", send(master, "SADD {c}set 1", "WAIT 3 60000"));
        assertEquals("[2, in-shard-1]", send(redis.port(), "DBSIZE", "GET c"));
        assertEquals("3", field(master, "connected_slaves"));

        Path backup = Files.createDirectory(folder.resolve("backup"));
        new BackgroundProgram(folder, "redis-cli", "--cluster", "backup", "127.0.0.1:" + master, backup)
                .assertExits(0, "Backup created");
        List<String> values = new ArrayList<>();
        try (Stream<Path> files = Files.list(backup)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".rdb")).toList()) {
                Pattern.compile("in-shard-\\d")
                        .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(value -> values.add(value.group()));
            }
        }
        assertEquals(
                List.of("in-shard-0", "in-shard-1", "in-shard-2"),
                values.stream().sorted().toList());
    }
}
