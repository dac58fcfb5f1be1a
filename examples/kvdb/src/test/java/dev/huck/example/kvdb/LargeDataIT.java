package dev.huck.example.kvdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs nodes with a heap of 128 MB and with 2 GB of random data, and prints what it measures. Needs 25 GB of free disk
 * space; {@code -Dkvdb.megabytes} sets another size of the data. {@code -Dkvdb.engine=ratis} needs that engine's jars
 * in the folder that {@code HUCK_JARS} names.
 */
@Tag("long")
class LargeDataIT {
    private static final boolean IS_RATIS = "ratis".equals(System.getProperty("kvdb.engine"));
    private static final String JVM_FLAGS = (IS_RATIS ? "-Xmx512m" : "-Xmx128m") + " -XX:-UsePerfData";
    /** Ratis ends a join if the leader pauses for an election timeout. */
    private static final String[] ENGINE = IS_RATIS
            ? new String[] {"--engine=ratis", "--election-timeout-min=1500ms", "--election-timeout-max=2s"}
            : new String[0];

    private static final int VALUE_BYTES = 8 << 10;
    private static final int PIPELINE = 64;
    private static final int MEGABYTES = Integer.getInteger("kvdb.megabytes", 2048);
    private static final int KEYS_PER_MEGABYTE = (1 << 20) / VALUE_BYTES;
    private static final Duration TRANSFER_TIMEOUT = Duration.ofMinutes(10);

    @TempDir
    Path folder;

    /** The number of keys that have been acknowledged. */
    private final AtomicInteger written = new AtomicInteger();

    private volatile boolean isJoined;

    @Test
    @Timeout(value = 25, unit = TimeUnit.MINUTES)
    void dataLargerThanTheHeapSurvivesAKillAndReachesANewNodeAndABackup() throws Exception {
        Path backup = folder.resolve("backup");
        try (ClusterProcesses cluster = new ClusterProcesses(folder.resolve("cluster"), ENGINE).launcher("kvdb")) {
            cluster.jvm(JVM_FLAGS);
            cluster.grow(3);
            fill(cluster.awaitLeader());
            killAndRestart(cluster.awaitLeader());
            NodeProcess fourth = joinUnderLoad(cluster);
            assertHasAllKeys(fourth);
            for (NodeProcess node : cluster.nodes()) {
                report("peak resident memory of %s: %s", node.address(), processField(node, "status", "VmHWM:"));
                assertFalse(node.stderr().contains("OutOfMemoryError"), node.stderr());
                assertFalse(node.stderr().contains("WARNING:"), node.stderr());
            }
            takeBackup(fourth, backup);
        }
        try (ClusterProcesses restored = new ClusterProcesses(folder.resolve("restored")).launcher("kvdb")) {
            restored.jvm(JVM_FLAGS);
            long start = System.nanoTime();
            NodeProcess node =
                    restored.prepare(Stream.concat(Stream.of(ENGINE), Stream.of("--restore", backup.toString()))
                            .toList());
            node.launch();
            while (!(node.result("DBSIZE") instanceof Result.Int)) {
                assertTrue(node.isAlive() && secondsSince(start) < TRANSFER_TIMEOUT.toSeconds(), node.stderr());
                Thread.sleep(500);
            }
            assertEquals(new Result.Int(written.get()), node.result("DBSIZE"));
            report("restored the backup in %.1f s", secondsSince(start));
            assertHasAllKeys(node);
        }
    }

    /** The keys are written in random order, as RocksDB would not have to merge files of ascending keys. */
    private static String key(int number) {
        return "key:" + Integer.toHexString(Integer.reverse(number));
    }

    private static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    /** Writes one pipeline of new keys, and returns how long that took, in seconds. */
    private double writeMore(RespTestClient client) throws IOException {
        List<Object[]> commands = IntStream.range(written.get(), written.get() + PIPELINE)
                .mapToObj(number -> new Object[] {"SET", key(number), value(number)})
                .toList();
        long start = System.nanoTime();
        client.pipelineWithRetry(commands).forEach(reply -> assertEquals("OK", reply));
        written.addAndGet(PIPELINE);
        return secondsSince(start);
    }

    private void fill(NodeProcess leader) throws IOException {
        long start = System.nanoTime();
        double slowest = 0;
        try (RespTestClient client = new RespTestClient(leader.port())) {
            while (written.get() < MEGABYTES * KEYS_PER_MEGABYTE) {
                slowest = Math.max(slowest, writeMore(client));
            }
        }
        report(
                "wrote %d MB in %.1f s; the slowest pipeline took %.2f s; the term is %s",
                MEGABYTES, secondsSince(start), slowest, leader.stats().get("term"));
    }

    private void killAndRestart(NodeProcess node) throws Exception {
        node.kill();
        long start = System.nanoTime();
        node.start();
        Result last = new Result.Bulk(value(written.get() - 1));
        Await.until(
                "the last key", () -> node.result("GET", key(written.get() - 1)).equals(last));
        awaitKeys(node);
        long megabytes = Long.parseLong(processField(node, "io", "wchar:")) >> 20;
        report("restarted after kill -9 in %.1f s, and wrote %d MB", secondsSince(start), megabytes);
        // Rebuilding the store from a snapshot or the log would write all data at least once.
        assertTrue(megabytes < MEGABYTES, "the restart wrote " + megabytes + " MB");
        try (Stream<Path> files = Files.walk(node.data())) {
            assertEquals(
                    1,
                    files.filter(file -> file.toString().contains("librocksdbjni"))
                            .count());
        }
    }

    private NodeProcess joinUnderLoad(ClusterProcesses cluster) throws Exception {
        NodeProcess leader = cluster.awaitLeader();
        String term = leader.stats().get("term");
        int before = written.get();
        FutureTask<Double> load = new FutureTask<>(() -> {
            double slowest = 0;
            try (RespTestClient client = new RespTestClient(leader.port())) {
                while (!isJoined) {
                    slowest = Math.max(slowest, writeMore(client));
                    // Limits the load to 10 MB/s, so that the disk space that the test needs is bounded.
                    Thread.sleep(50);
                }
            }
            return slowest;
        });
        new Thread(load, "load").start();
        long start = System.nanoTime();
        NodeProcess fourth;
        try {
            fourth = cluster.add();
            // The node has caught up once it is less than a second behind.
            long goal;
            do {
                assertTrue(fourth.isAlive() && secondsSince(start) < TRANSFER_TIMEOUT.toSeconds(), fourth.stderr());
                goal = appliedIndex(leader);
                Thread.sleep(1_000);
            } while (appliedIndex(fourth) < goal && !load.isDone());
            cluster.awaitVoters(4);
        } finally {
            isJoined = true;
        }
        double seconds = secondsSince(start);
        double slowest = load.get();
        report(
                "a fourth node caught up in %.1f s, while %d MB were written; the slowest pipeline took %.2f s;"
                        + " the term went from %s to %s",
                seconds,
                (written.get() - before) / KEYS_PER_MEGABYTE,
                slowest,
                term,
                leader.stats().get("term"));
        assertTrue(written.get() > before);
        awaitKeys(fourth);
        return fourth;
    }

    private static long appliedIndex(NodeProcess node) {
        return Long.parseLong(node.stats().getOrDefault("applied_index", "-1"));
    }

    private void takeBackup(NodeProcess node, Path backup) throws IOException {
        long start = System.nanoTime();
        try (RespTestClient client = new RespTestClient(node.host(), node.port(), (int) TRANSFER_TIMEOUT.toMillis())) {
            Object reply = client.call("RAFT", "SNAPSHOT", "NOW");
            assertTrue(reply instanceof List, String.valueOf(reply));
            report("took a backup in %.1f s", secondsSince(start));
            Object id = ((List<?>) reply).get(1);
            Files.createLink(backup, Path.of((String) client.call("RAFT", "SNAPSHOT", "FILE", id)));
        }
    }

    /** Waits until the node's own store has as many keys as were written. */
    private void awaitKeys(NodeProcess node) throws Exception {
        try (RespTestClient client = connectForLocalReads(node)) {
            Await.until("all keys", () -> client.result("DBSIZE").equals(new Result.Int(written.get())));
        }
    }

    private void assertHasAllKeys(NodeProcess node) throws IOException {
        try (RespTestClient client = connectForLocalReads(node)) {
            for (int first = 0; first < written.get(); first += PIPELINE) {
                for (int number = first; number < first + PIPELINE; number++) {
                    client.send("GET", key(number));
                }
                for (int number = first; number < first + PIPELINE; number++) {
                    assertEquals(new Result.Bulk(value(number)), client.receiveResult(), key(number));
                }
            }
        }
    }

    private static RespTestClient connectForLocalReads(NodeProcess node) throws IOException {
        RespTestClient client = new RespTestClient(node.port());
        assertEquals("OK", client.call("RAFT", "READ", "LOW"));
        return client;
    }

    private static String processField(NodeProcess node, String file, String label) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + node.pid() + "/" + file)).stream()
                .filter(line -> line.startsWith(label))
                .map(line -> line.substring(label.length()).strip())
                .findFirst()
                .orElseThrow();
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / 1e9;
    }

    @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not on the class path.
    private static void report(String format, Object... values) {
        System.out.println("kvdb: " + String.format(Locale.ROOT, format, values));
    }
}
