package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.BackgroundKeyWriter;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.TestScale;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;

/** Tests that when node processes are killed, no acknowledged write is lost and a new leader soon accepts writes. */
class FailoverIT {
    private static final int BATCH = 200;
    /** Only a few cycles: {@code bin/huck-campaign} runs many more, on five nodes and with other faults. */
    private static final int CYCLES = TestScale.of("huck.it.cycles", 2, 11);

    /**
     * Failover times are always printed, but are meaningful only on an idle machine; there,
     * {@code -Dhuck.it.timed=true} asserts them.
     */
    private static final boolean IS_TIMED = Boolean.getBoolean("huck.it.timed");

    private static final int KEYS = TestScale.of("huck.it.keys", 1_000, 10_000);
    /**
     * The seed of the random delays. Processes are not deterministic, but the same delays make the same failure more
     * likely.
     */
    private static final long SEED = Long.getLong("huck.it.seed", 1);

    private static final int MAX_KILL_DELAY_MILLIS = 500;
    private static final long MAX_MEDIAN_FAILOVER_MILLIS = 1_500;
    private static final long MAX_FAILOVER_MILLIS = 4_000;
    /**
     * Less than the election timeout after the last heartbeat, so a faster leader change must have been a leadership
     * transfer.
     */
    private static final long MAX_TRANSFER_MILLIS = 19_000;

    @TempDir
    Path folder;

    @Test
    @Timeout(value = 12, unit = TimeUnit.MINUTES)
    void repeatedLeaderKillsLoseNoAcknowledgedWrite() throws Exception {
        Random random = random();
        List<Long> gaps = new ArrayList<>();
        try (ClusterProcesses cluster = new ClusterProcesses(folder, "--consistency", "high").grow(3)) {
            writeKeysWithJedis(cluster.awaitLeader(), "base:", KEYS);
            try (BackgroundKeyWriter writer = new BackgroundKeyWriter("live:", cluster::alive)) {
                for (int cycle = 1; cycle <= CYCLES; cycle++) {
                    writer.awaitMore(20);
                    Thread.sleep(random.nextInt(MAX_KILL_DELAY_MILLIS)); // The sleep randomizes the time of the kill.
                    NodeProcess leader = cluster.awaitLeader();
                    leader.markStderr("killed in cycle " + cycle);
                    long killed = System.nanoTime();
                    leader.kill();
                    long dead = System.nanoTime(); // the dying leader cannot acknowledge a write sent after this time
                    long back = writer.awaitAcknowledgedSince(dead);
                    gaps.add(TimeUnit.NANOSECONDS.toMillis(back - killed));
                    leader.start();
                    cluster.awaitCaughtUp();
                }
                writer.stop();
                KeyAssertions.assertHasKeys(cluster.awaitLeader(), "base:", KEYS);
                KeyAssertions.assertHasKeys(cluster.awaitLeader(), writer);
                KeyAssertions.assertRedisCliReadsKeys(cluster.awaitLeader(), "base:", KEYS);
            }
            KeyAssertions.assertSameDataOnAllNodes(cluster);
        }
        long median = median("the leader's kill", gaps);
        if (IS_TIMED) {
            assertTrue(median <= MAX_MEDIAN_FAILOVER_MILLIS, "median of " + gaps);
            assertTrue(gaps.get(gaps.size() - 1) <= MAX_FAILOVER_MILLIS, "worst of " + gaps);
        }
    }

    private static Random random() {
        System.out.println("random timing: to repeat it, -Dhuck.it.seed=" + SEED);
        return new Random(SEED);
    }

    /** Sorts and prints the failover times, and returns their median. */
    private static long median(String since, List<Long> millis) {
        Collections.sort(millis);
        long median = millis.get(millis.size() / 2);
        System.out.println(
                "milliseconds from " + since + " to the next acknowledged write: median " + median + " of " + millis);
        return median;
    }

    @ParameterizedTest
    @ValueSource(strings = {"medium", "low"}) // The fault campaigns cover durability "high".
    @Timeout(value = 12, unit = TimeUnit.MINUTES)
    @Tag("ci")
    void killingAllThreeNodesAtOnceLosesNoAcknowledgedWrite(String durability) throws Exception {
        Random random = random();
        List<Long> gaps = new ArrayList<>();
        String[] options = {"--consistency", "high", "--durability", durability};
        try (ClusterProcesses cluster = new ClusterProcesses(folder, options).grow(3)) {
            KeyAssertions.writeKeys(cluster.awaitLeader(), "base:", KEYS);
            try (BackgroundKeyWriter writer = new BackgroundKeyWriter("live:", cluster::nodes)) {
                for (int cycle = 1; cycle <= Math.max(1, CYCLES / 3); cycle++) {
                    writer.awaitMore(20);
                    Thread.sleep(random.nextInt(MAX_KILL_DELAY_MILLIS)); // The sleep randomizes the time of the kill.
                    List<NodeProcess> order = new ArrayList<>(cluster.nodes());
                    Collections.shuffle(order, random); // a node that dies last may still acknowledge writes
                    long killed = System.nanoTime();
                    for (NodeProcess node : order) {
                        node.markStderr("killed with all others in cycle " + cycle);
                        node.signal("KILL");
                    }
                    for (NodeProcess node : cluster.nodes()) {
                        node.awaitExit();
                    }
                    long dead = System.nanoTime();
                    for (NodeProcess node : cluster.nodes()) {
                        node.launch();
                    }
                    for (NodeProcess node : cluster.nodes()) {
                        node.awaitListening();
                    }
                    long back = writer.awaitAcknowledgedSince(dead);
                    gaps.add(TimeUnit.NANOSECONDS.toMillis(back - killed));
                }
                writer.stop();
                KeyAssertions.assertHasKeys(cluster.awaitLeader(), "base:", KEYS);
                KeyAssertions.assertHasKeys(cluster.awaitLeader(), writer);
            }
            KeyAssertions.assertSameDataOnAllNodes(cluster);
        }
        median("the kill of all three at durability " + durability, gaps);
    }

    @Test
    @Tag("ci")
    void leaderTransfersLeadershipOnSigtermAndExitsWithZero() throws Exception {
        // Followers wait this long before they start an election, so an earlier new leader proves a leadership
        // transfer.
        String[] options = {"--election-timeout-min", "20s", "--election-timeout-max", "30s"};
        try (ClusterProcesses cluster = new ClusterProcesses(folder, options).grow(3);
                BackgroundKeyWriter writer = new BackgroundKeyWriter("live:", cluster::alive)) {
            for (int i = 0; i < CYCLES; i++) {
                writer.awaitMore(20);
                NodeProcess leader = cluster.awaitLeader();
                long signalled = System.nanoTime();
                assertEquals(0, leader.terminate(), leader.stderr());
                long gone = System.nanoTime();
                long millis = TimeUnit.NANOSECONDS.toMillis(writer.awaitAcknowledgedSince(gone) - signalled);
                assertTrue(millis < MAX_TRANSFER_MILLIS, "an election, and no hand-over: " + millis + " ms");
                leader.start();
                cluster.awaitCaughtUp();
            }
            writer.stop();
            KeyAssertions.assertHasKeys(cluster.awaitLeader(), writer);
        }
    }

    /** Writes keys with Jedis, as an application would. */
    private static void writeKeysWithJedis(NodeProcess leader, String prefix, int count) throws Exception {
        try (Jedis jedis = new Jedis("127.0.0.1", leader.port(), (int) ClusterProcesses.TIMEOUT.toMillis())) {
            for (int i = 0; i < count; i += BATCH) {
                int from = i;
                int to = Math.min(count, from + BATCH);
                ClusterProcesses.await(
                        "the keys up to " + to, () -> tryWriteKeys(jedis, prefix, from, to) ? jedis : null);
            }
        }
    }

    /** Writes a range of keys; returns false if a leader change made a write fail. */
    private static boolean tryWriteKeys(Jedis jedis, String prefix, int from, int to) {
        List<Response<String>> replies = new ArrayList<>();
        try (Pipeline pipeline = jedis.pipelined()) {
            for (int i = from; i < to; i++) {
                replies.add(pipeline.set(prefix + i, "" + i));
            }
        }
        try {
            replies.forEach(reply -> assertEquals("OK", reply.get()));
            return true;
        } catch (JedisDataException e) {
            if (RespTestClient.isTransient(e.getMessage())) {
                return false;
            }
            throw e;
        }
    }
}
