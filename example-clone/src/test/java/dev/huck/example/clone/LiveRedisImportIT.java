package dev.huck.example.clone;

import static dev.huck.example.clone.RedisTestData.ask;
import static dev.huck.harness.BackgroundProgram.CLONE;
import static dev.huck.harness.ClusterProcesses.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ReferenceRedisServer;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code bin/clone follow} against a real redis-server.
 * {@code -Dhuck.follow.keys=1000000 -Dhuck.patience.seconds=600} runs the full size. The test prints how long writes
 * were unavailable, which is meaningful only on an idle host.
 */
@Tag("long")
class LiveRedisImportIT {
    private static final int KEYS = Integer.getInteger("huck.follow.keys", 3_000);

    @TempDir
    Path folder;

    /** The number of rounds of writes that the source has acknowledged. */
    private final AtomicLong rounds = new AtomicLong();

    @BeforeEach
    void needsRedis() {
        RequiredPrograms.require("redis-server");
    }

    private BackgroundProgram follow(ReferenceRedisServer redis, NodeProcess node, String... more) throws IOException {
        List<Object> words = new ArrayList<>(List.of(CLONE, "follow", "redis://127.0.0.1:" + redis.port()));
        words.addAll(List.of("--to", node.address()));
        words.addAll(List.of(more));
        return new BackgroundProgram(folder, words.toArray());
    }

    @Test
    void clusterEqualsSourceAfterSwitchoverDespiteKilledLeaderAndFollowProcess() throws Exception {
        try (ReferenceRedisServer redis = new ReferenceRedisServer(folder, "--repl-backlog-size", "256mb");
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            RedisTestData.fill(redis, KEYS);
            NodeProcess leader = cluster.grow(3).awaitLeader();
            NodeProcess other = cluster.others(leader).get(0);
            FutureTask<Duration> load = new FutureTask<>(() -> standstill(other, writeUntilRefused(redis)));
            new Thread(load, "load").start();

            try (BackgroundProgram first = follow(redis, leader)) {
                first.awaitText("up to date");
                awaitMoreRounds(other);
                ask(redis, "CLIENT", "KILL", "TYPE", "replica");
                first.awaitText("resuming from");
                awaitMoreRounds(other);
                leader.kill();
                awaitMoreRounds(other);
            }
            // By the time the cluster receives this key, the key's first expiry time has passed.
            ask(redis, "EVAL", "redis.call('SET', 'lease', 'v', 'PX', 1) redis.call('PEXPIRE', 'lease', 1e9)", 0);
            try (BackgroundProgram second = follow(redis, other)) {
                second.awaitText("up to date");
                assertTrue(other.ask("SET", "early", "1").toString().contains("READONLY"));
                System.out.print(follow(redis, other, "--switch").assertExits(0, "switched"));
                second.assertExits(0, "no longer follows");
            }

            Duration standstill = load.get();
            System.out.println("the application could not write for " + standstill.toMillis() + " ms");
            assertEquals(rounds.toString(), other.ask("GET", "rounds"));
            assertEquals("v", other.ask("GET", "lease"));
            await(
                    "the end of the short lives",
                    () -> ask(redis, "KEYS", "short:*").isEmpty() ? redis : null);
            // The digest of Redis includes expired keys until they are removed, and reading such a key removes it.
            String before = ask(redis, "DBSIZE");
            ask(redis, "EVAL", "for i = 0, ARGV[1] do redis.call('EXISTS', 'short:' .. i) end", 0, rounds.get());
            System.out.println("keys of the source: " + before + ", without expired ones " + ask(redis, "DBSIZE"));
            List<String> digest = RedisTestData.digest(redis);
            assertEquals(digest, RedisImportExportIT.digestOfDump(folder, other));
            System.out.println("equal after " + rounds + " rounds of writes: " + digest.subList(0, 2));
            assertEquals("OK", other.ask("SET", "late", "1"));
        }
    }

    /**
     * Waits until the cluster has copied 50 more rounds of writes, and checks that it never shows a partial
     * transaction.
     */
    private void awaitMoreRounds(NodeProcess node) throws Exception {
        long goal = rounds.get() + 50;
        await("round " + goal, () -> {
            if (!(node.ask("MGET", "rounds", "again") instanceof List<?> both) || both.get(0) == null) {
                return null;
            }
            assertEquals(both.get(0), both.get(1));
            return Long.parseLong(both.get(0).toString()) >= goal ? node : null;
        });
    }

    /**
     * Measures the time from the source's last write until the cluster accepts a write. The probe write changes no
     * data.
     */
    private static Duration standstill(NodeProcess node, long lastWrite) throws Exception {
        await("a write at the cluster", () -> node.ask("DEL", "nothing") instanceof Long ? node : null);
        return Duration.ofNanos(System.nanoTime() - lastWrite);
    }

    /**
     * Writes until the source refuses, and returns the time of the last acknowledged round in nanoseconds. Nearly every
     * command changes the data visibly if it is applied twice.
     */
    private long writeUntilRefused(ReferenceRedisServer redis) throws Exception {
        try (RespTestClient wire =
                new RespTestClient("127.0.0.1", redis.port(), (int) ClusterProcesses.TIMEOUT.toMillis())) {
            long lastWrite = System.nanoTime();
            for (long i = 0; ; i++) {
                String key = "key:" + i * 7919 % KEYS;
                List<Object> replies = wire.pipeline(List.of(
                        new Object[] {"SELECT", 0},
                        new Object[] {"MULTI"},
                        new Object[] {"INCR", "rounds"},
                        new Object[] {"RPUSH", "queue", i},
                        new Object[] {"SELECT", 1},
                        new Object[] {"HINCRBYFLOAT", "sums", i % 100, 0.1},
                        new Object[] {"SELECT", 0},
                        new Object[] {"INCR", "again"},
                        new Object[] {"EXEC"},
                        new Object[] {i % 2 == 0 ? "PERSIST" : "UNLINK", key},
                        new Object[] {"SET", "short:" + i, "v", "PX", 20},
                        new Object[] {"SPOP", "set"},
                        new Object[] {"ZADD", "live", "inf", i % 10},
                        new Object[] {"ZRANGESTORE", "top", "zset", 0, i % 5},
                        new Object[] {"XADD", "stream", "MAXLEN", "~", 3_000, "*", "round", i},
                        new Object[] {"XREADGROUP", "GROUP", "workers", "c", "COUNT", 1, "STREAMS", "stream", ">"},
                        new Object[] {"SELECT", 2},
                        new Object[] {"EVAL", "return redis.call('APPEND', KEYS[1], 'x')", 1, "trail:" + i % 500}));
                if (!(replies.get(8) instanceof List<?>)) {
                    return lastWrite;
                }
                lastWrite = System.nanoTime();
                rounds.incrementAndGet();
                Thread.sleep(1); // Leave CPU time for the nodes.
            }
        }
    }

    @Test
    void nodeOfARedisClusterIsFollowedOnlyWhileItHasAllSlots() throws Exception {
        try (ReferenceRedisServer redis = new ReferenceRedisServer(
                        folder, "--cluster-enabled", "yes", "--cluster-port", Integer.toString(Ports.free()));
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            ask(redis, "CLUSTER", "ADDSLOTSRANGE", 1, 16_383);
            cluster.awaitLeader();
            follow(redis, node).assertExits(1, "only 16,383 of the 16,384 slots");
            ask(redis, "CLUSTER", "ADDSLOTS", 0);
            try (BackgroundProgram following = follow(redis, node)) {
                following.awaitText("up to date");
                ask(redis, "CLUSTER", "DELSLOTS", 7);
                follow(redis, node, "--switch").assertExits(1, "only 16,383 of the 16,384 slots");
                ask(redis, "CLUSTER", "ADDSLOTS", 7);
                follow(redis, node, "--switch").assertExits(0, "switched");
            }
        }
    }

    @Test
    void followNeitherMergesWithNorDeletesExistingDataWithoutReplaceOption() throws Exception {
        try (ReferenceRedisServer redis =
                        new ReferenceRedisServer(folder, "--repl-backlog-size", "16kb", "--repl-diskless-sync", "no");
                ClusterProcesses cluster = new ClusterProcesses(folder)) {
            NodeProcess node = cluster.add();
            cluster.awaitLeader();
            node.ask("SET", "mine", "1".repeat(200_000));
            await("a limit", () -> "OK".equals(node.ask("CONFIG", "SET", "maxmemory", "100kb")) ? node : null);
            ask(redis, "SET", "theirs", "1");
            follow(redis, node).assertExits(3, "the cluster has data");
            try (BackgroundProgram following = follow(redis, node, "--replace")) {
                following.awaitText("up to date");
                assertNull(node.ask("GET", "mine"));
                ask(redis, "CONFIG", "SET", "stream-node-max-entries", 2);
                for (int i = 0; i < 10; i++) {
                    ask(redis, "XADD", "s", "MAXLEN", "~", 6, "LIMIT", 100, "*", "limit", i);
                }
                ask(redis, "XADD", "s", "LIMIT", 100, "NOMKSTREAM", "MINID", "~", 0, "*", "limit", "last");
                assertEquals("2", ask(redis, "XTRIM", "s", "MAXLEN", "~", 0, "LIMIT", 2));
                ask(redis, "SET", "theirs", "2");
                assertEquals("1", ask(redis, "WAIT", 1, 15_000));
                assertEquals("2", node.ask("GET", "theirs"));
                assertEquals(ask(redis, "XLEN", "s"), String.valueOf(node.ask("XLEN", "s")));
                assertTrue(node.ask("XRANGE", "s", "-", "+").toString().contains("limit, last"));
            }

            ask(redis, "CLIENT", "KILL", "TYPE", "replica");
            for (int i = 0; i < 20; i++) {
                ask(redis, "SET", "theirs", "more than the backlog holds".repeat(1_000));
            }
            Object[] impatient = {CLONE, "follow", redis.port(), "--to", node.port(), "--switch"};
            new BackgroundProgram(
                            folder, Map.of("HUCK_JVM", "-XX:TieredStopAtLevel=1 -Dhuck.switch.seconds=0"), impatient)
                    .assertExits(1, "If it has stopped, its output says why");
            assertEquals("OK", ask(redis, "SET", "still", "writable"));
            try (BackgroundProgram following = follow(redis, node)) {
                following.awaitText("up to date");
                assertEquals("writable", node.ask("GET", "still"));
            }

            try (ReferenceRedisServer empty = new ReferenceRedisServer(Files.createTempDirectory(folder, "redis"))) {
                follow(empty, node).assertExits(3, "has restarted without its data");
            }
            ask(redis, "DEBUG", "CHANGE-REPL-ID");
            ask(redis, "FLUSHALL");
            follow(redis, node).assertExits(3, "has no keys");
            assertEquals("writable", node.ask("GET", "still"));
        }
    }
}
