package dev.huck.example.clone;

import static dev.huck.example.clone.RedisTestData.ask;
import static dev.huck.harness.BackgroundProgram.CLONE;
import static dev.huck.harness.ClusterProcesses.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.common.HashSlot;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code import}, {@code follow} and {@code export} with three nodes that have four shards, and real Redis servers.
 * {@code -Dhuck.follow.keys=1000000 -Dhuck.patience.seconds=600} runs the full size.
 */
@Tag("long")
class ShardedMigrationIT {
    private static final int KEYS = Integer.getInteger("huck.follow.keys", 20_000);
    private static final int MASTERS = 3;
    private static final int PIPELINE = 1_000;

    @TempDir
    static Path folder;

    private static ClusterProcesses cluster;
    private static NodeProcess node;

    private final List<ReferenceRedisServer> servers = new ArrayList<>();
    private final AtomicLong rounds = new AtomicLong();

    @BeforeAll
    static void startNode() throws Exception {
        RequiredPrograms.require("redis-server");
        cluster = new ClusterProcesses(folder, "--shards", "4", "--leader-patience", "15s");
        node = cluster.add();
        cluster.grow(3);
        await(
                "the shards",
                () -> node.info("cluster").containsKey("shards") && node.ask("DBSIZE") instanceof Long ? node : null);
    }

    @AfterAll
    static void stopNode() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @AfterEach
    void stopRedis() throws IOException {
        for (ReferenceRedisServer server : servers) {
            server.close();
        }
    }

    private static BackgroundProgram run(Object... words) throws IOException {
        List<Object> all = new ArrayList<>(List.of(CLONE));
        all.addAll(List.of(words));
        all.addAll(List.of(words[0].equals("export") ? "--from" : "--to", node.address()));
        return new BackgroundProgram(folder, all.toArray());
    }

    private static RespTestClient connect(int port) throws IOException {
        return new RespTestClient("127.0.0.1", port, (int) ClusterProcesses.TIMEOUT.toMillis());
    }

    private static int masterOf(String key) {
        return HashSlot.shardOf(HashSlot.of(key.getBytes(US_ASCII)), MASTERS);
    }

    private void startRedisCluster() throws Exception {
        for (int i = 0; i < MASTERS; i++) {
            int bus = Ports.free();
            ReferenceRedisServer master = new ReferenceRedisServer(
                    Files.createTempDirectory(folder, "master"),
                    "--cluster-enabled",
                    "yes",
                    "--cluster-port",
                    Integer.toString(bus),
                    "--repl-backlog-size",
                    "256mb");
            servers.add(master);
            ask(master, "CLUSTER", "SET-CONFIG-EPOCH", i + 1);
            ask(master, "CLUSTER", "ADDSLOTSRANGE", HashSlot.firstOf(i, MASTERS), HashSlot.firstOf(i + 1, MASTERS) - 1);
            ask(master, "FUNCTION", "LOAD", RedisTestData.LIBRARY);
            for (ReferenceRedisServer earlier : servers.subList(0, i)) {
                ask(earlier, "CLUSTER", "MEET", "127.0.0.1", master.port(), bus);
            }
        }
        for (ReferenceRedisServer master : servers) {
            await(
                    "the Redis Cluster",
                    () -> ask(master, "CLUSTER", "INFO").contains("cluster_state:ok") ? master : null);
        }
    }

    /** Returns a write that changes the key visibly if it is applied twice. */
    private static Object[] write(long number, long round) {
        String key = "key:" + number;
        return switch ((int) (number % 5)) {
            case 0 -> new Object[] {"INCR", key};
            case 1 -> new Object[] {"RPUSH", key, round};
            case 2 -> new Object[] {"HINCRBY", key, "field", 1};
            case 3 -> new Object[] {"ZINCRBY", key, 1, "member"};
            default -> new Object[] {"XADD", key, "*", "round", round};
        };
    }

    private static Object[] read(int number) {
        String key = "key:" + number;
        return switch (number % 5) {
            case 0 -> new Object[] {"GET", key};
            case 1 -> new Object[] {"LRANGE", key, 0, -1};
            case 2 -> new Object[] {"HGETALL", key};
            case 3 -> new Object[] {"ZRANGE", key, 0, -1, "WITHSCORES"};
            default -> new Object[] {"XRANGE", key, "-", "+"};
        };
    }

    /** Returns the commands for the keys of one master, among {@link #PIPELINE} keys. */
    private static List<Object[]> commands(int master, int from, boolean writes) {
        List<Object[]> commands = new ArrayList<>();
        for (int i = from; i < Math.min(KEYS, from + PIPELINE); i++) {
            if (masterOf("key:" + i) == master) {
                commands.add(writes ? write(i, 0) : read(i));
                if (!writes) {
                    commands.add(new Object[] {"PEXPIRETIME", "key:" + i});
                } else if (i % 3 == 0) {
                    commands.add(new Object[] {"PEXPIREAT", "key:" + i, 4_000_000_000_000L + i});
                }
            }
        }
        return commands;
    }

    private void assertEveryKeyIsEqual() throws Exception {
        try (RespTestClient copy = connect(node.port())) {
            for (int master = 0; master < MASTERS; master++) {
                try (RespTestClient original = connect(servers.get(master).port())) {
                    for (int from = 0; from < KEYS; from += PIPELINE) {
                        List<Object[]> reads = commands(master, from, false);
                        assertEquals(original.pipeline(reads), copy.pipeline(reads));
                    }
                }
            }
            assertEquals((long) KEYS, copy.call("DBSIZE"));
            assertEquals(42L, copy.call("FCALL", "answer", 1, "key:0"));
        }
    }

    private Void writeUntilRefused(int master) throws Exception {
        try (RespTestClient client = connect(servers.get(master).port())) {
            for (long round = 1; ; round++) {
                long number = round * 7_919 % KEYS;
                if (masterOf("key:" + number) != master) {
                    continue;
                } else if (client.call(write(number, round)) instanceof RespTestClient.ErrorReply error) {
                    assertTrue(error.message().startsWith("NOREPLICAS"), error.message());
                    return null;
                }
                rounds.incrementAndGet();
                Thread.sleep(2); // Leave CPU time for the node.
            }
        }
    }

    @Test
    void redisClusterIsFollowedUnderLoadAndEveryKeyIsEqualAfterTheSwitchAndAfterAnExport() throws Exception {
        startRedisCluster();
        List<FutureTask<Void>> load = new ArrayList<>();
        for (int i = 0; i < MASTERS; i++) {
            int master = i;
            try (RespTestClient client = connect(servers.get(master).port())) {
                for (int from = 0; from < KEYS; from += PIPELINE) {
                    client.pipeline(commands(master, from, true));
                }
            }
            load.add(new FutureTask<>(() -> writeUntilRefused(master)));
            new Thread(load.get(master), "load").start();
        }
        try (BackgroundProgram first = run("follow", servers.get(1).port(), "--replace")) {
            first.awaitText("copied "); // It is killed under load, so the shards are at different positions.
        }
        try (BackgroundProgram second = run("follow", servers.get(2).port())) {
            second.awaitText("up to date");
            assertTrue(String.valueOf(node.ask("SET", "early", 1)).contains("READONLY"));
            System.out.print(run("follow", servers.get(0).port(), "--switch").assertExits(0, "switched"));
            second.assertExits(0, "no longer follows");
        }
        for (FutureTask<Void> writer : load) {
            writer.get();
        }
        assertEveryKeyIsEqual();
        System.out.println(KEYS + " keys are equal after " + rounds + " writes during the copy");

        Path dumps = folder.resolve("dumps");
        run("export", "~/dumps").assertExits(2, "~ is not expanded");
        run("export", dumps).assertExits(0, "exported 4 dumps");
        assertEquals("OK", node.ask("SET", "late", 1));
        List<Object> words = new ArrayList<>(List.of("import", "--replace"));
        for (int shard = 0; shard < 4; shard++) {
            words.add(dumps.resolve("shard-" + shard + ".rdb"));
        }
        run(words.toArray()).assertExits(0, "imported ");
        assertEveryKeyIsEqual();
    }

    @Test
    void followStopsWhenTheSourceMovesASlot() throws Exception {
        startRedisCluster();
        try (BackgroundProgram following = run("follow", servers.get(0).port(), "--replace");
                RespTestClient target = connect(servers.get(1).port())) {
            following.awaitText("up to date");
            ask(
                    servers.get(0),
                    "CLUSTER",
                    "SETSLOT",
                    0,
                    "MIGRATING",
                    Objects.requireNonNull(target.call("CLUSTER", "MYID")));
            following.assertExits(1, "the source moves slots");
        }
        assertEquals("OK", node.ask("IMPORT", "END"));
        for (String key : List.of("a", "b", "c", "d")) {
            assertEquals("OK", node.ask("SET", key, 1));
        }
    }

    @Test
    void singleRedisIsFollowedIntoShardsUntilACommandCrossesSlots() throws Exception {
        ReferenceRedisServer redis = new ReferenceRedisServer(Files.createTempDirectory(folder, "redis"));
        servers.add(redis);
        ask(redis, "MSET", "a", 1, "b", 2);
        try (BackgroundProgram following = run("follow", redis.port(), "--replace")) {
            following.awaitText("up to date");
            ask(redis, "FLUSHALL");
            ask(
                    redis,
                    "FUNCTION",
                    "LOAD",
                    "#!lua name=lib\nredis.register_function{function_name='answer', callback=function() return 42 end, flags={'no-writes'}}");
            ask(redis, "EVAL", "redis.call('MSET', 'b', 3, 'c', 4, 'd', 5) redis.call('DEL', 'c', 'e')", 0);
            assertEquals("1", ask(redis, "WAIT", 1, ClusterProcesses.TIMEOUT.toMillis()));
            assertEquals(List.of("3", "5"), node.ask("MGET", "b", "d"));
            assertEquals(2L, node.ask("DBSIZE"));
            assertEquals(42L, node.ask("FCALL", "answer", 1, "a"));
            ask(redis, "RENAME", "b", "a");
            following.assertExits(1, "keys in several slots");
            assertNull(node.ask("GET", "a"));
        }
        assertTrue(String.valueOf(node.ask("IMPORT", "BEGIN", "keys", "ANYWAY")).contains("has shards"));
    }
}
