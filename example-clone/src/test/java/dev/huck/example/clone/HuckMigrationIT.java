package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code follow} and {@code promote} with a Huck cluster as the source. {@code -Dhuck.follow.keys=1000000
 * -Dhuck.patience.seconds=600} runs the full size. The printed pauses are meaningful only on an idle host.
 */
@Tag("long")
class HuckMigrationIT {
    private static final int KEYS = Integer.getInteger("huck.follow.keys", 20_000);
    private static final int PIPELINE = 1_000;
    private static final Duration OUTAGE = Duration.ofMinutes(1);

    /** The keys {@code b}, {@code c} and {@code a} are in different ones of three shards. */
    private static final List<String> LISTS = ClusterPortFixture.KEY_OF_SHARD;

    @TempDir
    Path folder;

    private volatile boolean isStopped;
    private final AtomicLong acknowledged = new AtomicLong();

    private ClusterProcesses start(Engine engine, int nodes, int shards) throws Exception {
        List<String> options = new ArrayList<>(List.of("--leader-patience", "15s"));
        options.addAll(shards == 0 ? List.of() : List.of("--shards", "" + shards));
        ClusterProcesses cluster =
                engine.cluster(Files.createTempDirectory(folder, "cluster"), options.toArray(String[]::new));
        cluster.jvm(NodeProcess.FAST_START_JVM_FLAGS + " -Xmx1g");
        try {
            return awaitShards(cluster.grow(nodes), nodes, shards);
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static ClusterProcesses awaitShards(ClusterProcesses cluster, int nodes, int shards) throws Exception {
        NodeProcess node = cluster.awaitLeader();
        // DBSIZE waits for a new shard for longer than the connection's timeout.
        Await.retrying(
                "shards",
                () -> (shards == 0 || node.info("cluster").containsKey("shards")) && node.ask("DBSIZE") instanceof Long
                        ? node
                        : null);
        // Replicas are added one at a time, so each has its own timeout.
        for (int voters = 1; voters <= (shards + 1) * nodes; voters++) {
            int expected = voters;
            Await.until(expected + " voters in all groups", () -> countVoters(node) >= expected);
        }
        return cluster;
    }

    private static int countVoters(NodeProcess node) throws IOException {
        int count = 0;
        for (Object group : node.ask("RAFT", "GROUP", "LIST") instanceof List<?> all ? all : List.of()) {
            if (group instanceof List<?> fields && fields.get(fields.indexOf("voters") + 1) instanceof List<?> voters) {
                count += voters.size();
            }
        }
        return count;
    }

    private static NodeProcess first(ClusterProcesses cluster) {
        return cluster.nodes().get(0);
    }

    private BackgroundProgram run(ClusterProcesses target, Object... words) throws IOException {
        return new BackgroundProgram(
                folder,
                Stream.of(
                                List.of(BackgroundProgram.CLONE),
                                List.of(words),
                                List.of("--to", first(target).address()))
                        .flatMap(List::stream)
                        .toArray());
    }

    private static RespTestClient connect(ClusterProcesses cluster) throws IOException {
        return new RespTestClient("127.0.0.1", first(cluster).port(), (int) ClusterProcesses.TIMEOUT.toMillis());
    }

    @Test
    void keysMoveFromOneGroupToSixShardsAndToTwelveOnRatisUnderLoad() throws Exception {
        long[] counters = new long[KEYS];
        try (ClusterProcesses six = start(Engine.HUCK, 3, 6)) {
            try (ClusterProcesses one = start(Engine.HUCK, 3, 0);
                    RespTestClient client = connect(one)) {
                for (int from = 0; from < KEYS; from += PIPELINE) {
                    client.pipeline(IntStream.range(from, from + PIPELINE)
                            .mapToObj(i -> new Object[] {"SET", "key:" + i, 0})
                            .toList());
                }
                client.call("FUNCTION", "LOAD", RedisTestData.LIBRARY);
                client.call("ACL", "SETUSER", "app", "on", ">secret", "+get");
                client.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru");
                String output = move(one, six, counters, "--without=users,settings");
                assertTrue(
                        output.contains("the cluster: app") && output.contains("maxmemory-policy \"volatile-lru\""),
                        output);
                assertFenceSurvivesARestartAndCanBeLifted(one, six);
            }
            try (ClusterProcesses twelve = start(Engine.RATIS, 3, 12)) {
                move(six, twelve, counters);
                assertTrue(String.valueOf(first(six).ask("GET", "key:0")).contains("has moved to"));
            }
        }
    }

    /** Returns the output of {@code follow}. */
    private String move(ClusterProcesses source, ClusterProcesses target, long[] counters, String... options)
            throws Exception {
        isStopped = false;
        FutureTask<Duration> load = new FutureTask<>(() -> increment(source, target, counters));
        new Thread(load, "load").start();
        try (BackgroundProgram follow = run(target, "follow", first(source).address())) {
            follow.awaitText("up to date");
            Object[] words = Stream.concat(Stream.of("follow", first(source).address(), "--switch"), Stream.of(options))
                    .toArray();
            System.out.print(run(target, words).assertExits(0, "switched"));
            follow.assertExits(0, "no longer follows");
            System.out.println(
                    "the application could not write for " + load.get().toMillis() + " ms");
            try (RespTestClient client = connect(target)) {
                for (int from = 0; from < KEYS; from += PIPELINE) {
                    assertEquals(
                            IntStream.range(from, from + PIPELINE)
                                    .mapToObj(i -> Long.toString(counters[i]))
                                    .toList(),
                            client.pipelineWithRetry(IntStream.range(from, from + PIPELINE)
                                    .mapToObj(i -> new Object[] {"GET", "key:" + i})
                                    .toList()));
                }
                assertEquals((long) KEYS, client.call("DBSIZE"));
                assertEquals(42L, client.call("FCALL", "answer", 1, "key:0"));
            }
            System.out.println(KEYS + " keys are right after " + acknowledged + " increments");
            return follow.output();
        } finally {
            isStopped = true;
        }
    }

    /** Increments keys at the source until it refuses, and then one at the target. Returns the time between these writes. */
    private Duration increment(ClusterProcesses source, ClusterProcesses target, long[] counters) throws Exception {
        try (RespTestClient before = connect(source);
                RespTestClient after = connect(target)) {
            long lastWrite = System.nanoTime();
            for (RespTestClient client = before; !isStopped; Thread.sleep(1)) {
                int key = (int) (acknowledged.get() * 7_919 % KEYS);
                Object reply = client.call("INCR", "key:" + key);
                if (reply instanceof RespTestClient.ErrorReply error) {
                    assertTrue(error.message().startsWith("READONLY"), error.message());
                    client = after;
                    continue;
                }
                assertEquals(++counters[key], reply);
                acknowledged.incrementAndGet();
                if (client == after) {
                    break;
                }
                lastWrite = System.nanoTime();
            }
            return Duration.ofNanos(System.nanoTime() - lastWrite);
        }
    }

    private static void assertFenceSurvivesARestartAndCanBeLifted(ClusterProcesses source, ClusterProcesses target)
            throws Exception {
        for (NodeProcess node : source.nodes()) {
            node.kill();
        }
        for (NodeProcess node : source.nodes()) {
            node.start();
        }
        for (NodeProcess node : source.nodes()) {
            Await.until(
                    "the refusal",
                    () -> node.ask("DEL", "none") instanceof RespTestClient.ErrorReply error
                            && error.message()
                                    .contains("has moved to " + first(target).address()));
        }
        assertEquals("OK", first(source).askWithRetry("REPLICATION", "UNFENCE"));
        assertEquals("OK", first(source).askWithRetry("SET", "back", 1));
    }

    @Test
    void flushOfOneShardDeletesOnlyItsKeysInOtherShards() throws Exception {
        try (ClusterProcesses source = start(Engine.HUCK, 1, 3);
                ClusterProcesses target = start(Engine.HUCK, 1, 2);
                RespTestClient client = connect(source);
                BackgroundProgram follow = run(target, "follow", first(source).address())) {
            run(source, "follow", first(source).address()).assertExits(2, "the cluster itself");
            run(source, "promote").assertExits(1, "no standby");
            follow.awaitText("up to date");
            client.pipeline(IntStream.range(0, 5_000)
                    .mapToObj(i -> new Object[] {"SET", "key:" + i, i})
                    .toList());
            assertEquals("[OK, OK]", ClusterPortFixture.pipeline(client, "RAFT GROUP USE shard-1", "FLUSHALL"));
            run(target, "follow", first(source).address(), "--switch").assertExits(0, "switched");
            assertEquals("OK", first(source).ask("REPLICATION", "UNFENCE"));
            Set<?> left = Set.copyOf((List<?>) first(source).ask("KEYS", "*"));
            assertTrue(left.size() > 3_000 && left.size() < 4_000);
            assertEquals(left, Set.copyOf((List<?>) first(target).ask("KEYS", "*")));
        }
    }

    @Test
    void pauseOfTheClusterDoesNotRestartACopyOfManyShards() throws Exception {
        try (ClusterProcesses source = start(Engine.HUCK, 1, 3);
                ClusterProcesses target = start(Engine.HUCK, 1, 0);
                RespTestClient client = connect(source)) {
            for (int i = 0; i < 600; i++) { // Each dump exceeds the buffers of its socket.
                client.call("SETRANGE", "key:" + i, 100_000, "v");
            }
            try (BackgroundProgram follow = run(target, "follow", first(source).address())) {
                follow.awaitText("waiting for the dump");
                first(target).pause();
                Thread.sleep(8_000); // A node aborts a dump that has stalled for five seconds, if another one waits.
                first(target).resume();
                follow.awaitText("up to date");
                assertFalse(follow.output().contains("new copy"), follow.output());
            }
            assertEquals(600L, first(target).ask("DBSIZE"));
        }
    }

    @Test
    void switchRefusesASourceThatIsAStandbyOrHasMovedElsewhere() throws Exception {
        try (ClusterProcesses source = start(Engine.HUCK, 1, 0);
                ClusterProcesses middle = start(Engine.HUCK, 1, 0);
                ClusterProcesses last = start(Engine.HUCK, 1, 0);
                BackgroundProgram toLast = run(last, "follow", first(middle).address())) {
            toLast.awaitText("up to date");
            try (BackgroundProgram toMiddle =
                    run(middle, "follow", first(source).address())) {
                toMiddle.awaitText("up to date");
                run(last, "follow", first(middle).address(), "--switch").assertExits(1, "itself a standby");
            }
            Await.until("the lag of the middle cluster", () -> lagMillis(last) > 3_000);
            first(source).ask("REPLICATION", "FENCE", first(last).address());
            run(middle, "follow", first(source).address(), "--switch").assertExits(1, "already moved to");
        }
    }

    @Test
    void distantStandbyCatchesUpAfterAnOutageAndHasAPrefixOfEachShardWhenPromoted() throws Exception {
        try (ClusterProcesses source = start(Engine.HUCK, 1, 3);
                ClusterProcesses standby = start(Engine.HUCK, 1, 3);
                DelayingProxy link = new DelayingProxy(first(source).port(), Duration.ofMillis(50))) {
            // Without RAFTPEERS, follow can't learn the address that would bypass the proxy.
            first(source).ask((Object[])
                    "ACL SETUSER standby on >secret +ping +info +replconf +psync +replication +raft|group|use +raft|group|names +acl|list +config|get"
                            .split(" "));
            String url = "redis://standby:secret@127.0.0.1:" + link.port();
            FutureTask<List<Instant>> load = new FutureTask<>(() -> pushUntilKilled(source));
            new Thread(load, "load").start();
            try (BackgroundProgram follow = run(standby, "follow", url)) {
                follow.awaitText("up to date");
                run(standby, "promote").assertExits(1, "still arriving");
            }
            try (BackgroundProgram follow = run(standby, "follow", url)) {
                follow.awaitText("up to date");
                link.cut();
                Thread.sleep(OUTAGE.toMillis());
                assertTrue(lagMillis(standby) > OUTAGE.toMillis() / 2);
                link.heal();
                Await.until("the standby catches up", () -> lagMillis(standby) < 2_000);
                assertFalse(follow.output().contains("waiting for the dump"), follow.output());
                assertTrue(String.valueOf(first(standby).ask("SET", "early", 1)).contains("READONLY"));
                first(source).kill();
                List<Instant> times = load.get();
                String output = run(standby, "promote").assertExits(0, "promoted");
                System.out.print(output);
                Instant upTo = Instant.parse(output.replaceAll("(?s).* before (\\S+),.*", "$1"));
                assertTrue(upTo.isAfter(times.get(times.size() - 1).minusSeconds(10)));
                for (int shard = 0; shard < LISTS.size(); shard++) {
                    List<?> list = (List<?>) first(standby).ask("LRANGE", LISTS.get(shard), 0, -1);
                    assertEquals(
                            IntStream.range(0, list.size())
                                    .mapToObj(Integer::toString)
                                    .toList(),
                            list);
                    int firstMissing = list.size() * LISTS.size() + shard;
                    assertTrue(firstMissing >= times.size()
                            || !times.get(firstMissing).isBefore(upTo));
                }
                assertEquals("OK", first(standby).ask("SET", "late", 1));
            }
        }
    }

    private static long lagMillis(ClusterProcesses standby) {
        return Long.parseLong(first(standby).info("follow").getOrDefault("standby_lag_ms", "1000000"));
    }

    /** Appends rising numbers to each list in turn, and returns the time of each acknowledgement. */
    private static List<Instant> pushUntilKilled(ClusterProcesses source) throws InterruptedException {
        List<Instant> times = new ArrayList<>();
        try (RespTestClient client = connect(source)) {
            for (int i = 0; ; i++) {
                assertInstanceOf(Long.class, client.call("RPUSH", LISTS.get(i % LISTS.size()), i / LISTS.size()));
                times.add(Instant.now());
                Thread.sleep(5);
            }
        } catch (IOException killed) {
            return times;
        }
    }
}
