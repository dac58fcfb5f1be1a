package dev.huck.system.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundKeyWriter;
import dev.huck.harness.BackupLocation;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.Layout;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import dev.huck.harness.RepositoryPaths;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Follows docs/operations/restore.md for a cluster with shards, with real processes. */
@Tag("long")
@Timeout(1200)
class ShardedRestoreIT {
    private static final int NODES = 6;
    private static final int SHARDS = 12;
    private static final int VALUE_BYTES = 50_000;
    private static final int BATCH = 40;
    private static final int SHARDS_TIMEOUT_SECONDS = 420;

    /** More than a node accepts with {@link #JVM_FLAGS}. Each of the six nodes has half of the data. */
    private static final int VALUES = 4_400;

    /** A node refuses writes at 190 MiB. Its share is 105 MiB; the rest is for cached entries, uploads and a moving shard. */
    private static final String JVM_FLAGS = NodeProcess.FAST_START_JVM_FLAGS + " -Xmx320m -XX:NewRatio=7";

    @TempDir
    Path folder;

    private final BackupLocation location = new BackupLocation();

    @AfterEach
    void closeLocation() {
        location.close();
    }

    private ClusterProcesses cluster(Engine engine, String name) {
        ClusterProcesses cluster = engine.cluster(
                folder.resolve(name),
                "--shards",
                "" + SHARDS,
                "--max-command",
                "1mb",
                "--election-timeout-min",
                "3s",
                "--election-timeout-max",
                "5s");
        cluster.jvm(JVM_FLAGS);
        return cluster;
    }

    private static void grow(ClusterProcesses cluster, int size, String... options) throws Exception {
        while (cluster.nodes().size() < size) {
            cluster.add(options);
            cluster.awaitMembers(cluster.nodes().size());
            cluster.awaitCommittedConfiguration();
        }
    }

    /** Sends a command of {@code RAFT GROUP}, which may take minutes. */
    private static void change(NodeProcess node, Object... words) throws Exception {
        Object[] command =
                Stream.concat(Stream.of("RAFT", "GROUP"), Stream.of(words)).toArray();
        try (RespTestClient client = new RespTestClient(node.host(), node.port(), 300_000)) {
            assertEquals(List.of("OK"), client.pipelineWithRetry(List.<Object[]>of(command)));
        }
    }

    /** The nodes load their shards at the same time, so even the first shard may take most of the restore's time. */
    private static void awaitShards(NodeProcess node) throws Exception {
        long start = System.nanoTime();
        int reported = 0;
        while (reported < SHARDS) {
            String list = String.valueOf(node.ask("RAFT", "GROUP", "LIST"));
            int ready = list.split("state, ready", -1).length - 2; // The list includes the default group.
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
            if (ready > reported) {
                System.out.println(ready + " shards are ready after " + seconds + " s");
                reported = ready;
            }
            assertTrue(seconds < SHARDS_TIMEOUT_SECONDS, list + "\n" + node.stderr());
            Thread.sleep(250);
        }
    }

    /** Returns the hash code of each key's value. */
    private static Map<String, Integer> contents(NodeProcess node) throws IOException {
        Map<String, Integer> contents = new TreeMap<>();
        try (RespTestClient client = new RespTestClient(node.port())) {
            List<?> keys = (List<?>) Objects.requireNonNull(node.askWithRetry("KEYS", "*"));
            for (int from = 0; from < keys.size(); from += BATCH) {
                List<?> batch = keys.subList(from, Math.min(keys.size(), from + BATCH));
                List<Object> values = client.pipelineWithRetry(
                        batch.stream().map(key -> new Object[] {"GET", key}).toList());
                for (int i = 0; i < batch.size(); i++) {
                    contents.put(
                            batch.get(i).toString(),
                            assertInstanceOf(String.class, values.get(i)).hashCode());
                }
            }
        }
        return contents;
    }

    private String awaitArchived(Path backups, String option, String value) throws Exception {
        List<String> command =
                List.of(RepositoryPaths.bin("huck-log").toString(), "commands", backups.toString(), option, value);
        return Await.value(
                value + " in the archive",
                () -> ProgramResult.of(folder, command)
                        .out()
                        .lines()
                        .reduce((earlier, later) -> later)
                        .orElse(null));
    }

    @ParameterizedTest
    @EnumSource(Engine.class)
    void sixNodesRestoreMoreDataThanOneCanHoldFromJustBeforeFlushall(Engine engine) throws Exception {
        Path backups = location.create(folder);
        Map<String, Integer> expected;
        try (ClusterProcesses cluster = cluster(engine, "old")) {
            grow(cluster, NODES, "--backup-dir", backups.toString());
            List<NodeProcess> nodes = cluster.nodes();
            NodeProcess node = nodes.get(0);
            awaitShards(node);
            change(node, "REBALANCE");
            try (RespTestClient client = new RespTestClient(node.port())) {
                for (int from = 0; from < VALUES; from += BATCH) {
                    List<Object[]> sets = IntStream.range(from, from + BATCH)
                            .mapToObj(i -> new Object[] {"SET", "large" + i, i + "x".repeat(VALUE_BYTES)})
                            .toList();
                    assertEquals(Collections.nCopies(BATCH, "OK"), client.pipelineWithRetry(sets), "value " + from);
                }
            }
            try (BackgroundKeyWriter writer = new BackgroundKeyWriter("load", cluster::alive)) {
                writer.awaitMore(100);
                nodes.get(2).kill();
                writer.awaitMore(100);
                nodes.get(2).start();
                change(
                        node,
                        "PLACE",
                        "shard-0",
                        nodes.get(3).address(),
                        nodes.get(4).address(),
                        nodes.get(5).address());
                writer.awaitMore(100);
                writer.stop();
                expected = contents(node);
                writer.acknowledged().forEach(number -> assertTrue(expected.containsKey(writer.key(number))));
            }
            assertEquals("OK", node.ask("FLUSHALL"));
            for (int i = 0; i < 100; i++) {
                // The node that has got a seventh shard may refuse writes until its next garbage collection.
                String key = "later" + i;
                Await.until(key + " is written", () -> "OK".equals(node.ask("SET", key, 1)));
            }
            awaitArchived(backups, "--key", "later99");
        }
        String time = awaitArchived(backups, "--name", "flushall").replaceAll(".*?(\\d{4}-\\S+Z).*", "$1");

        try (ClusterProcesses cluster = cluster(engine, "new")) {
            NodeProcess first = cluster.add(
                    "--restore", backups.toString(), "--restore-before", time, "--restore-nodes", "" + NODES);
            grow(cluster, NODES);
            awaitShards(first);
            assertEquals(expected, contents(first));
            for (NodeProcess node : cluster.nodes()) {
                assertEquals("6", node.info("groups").get("groups_replicas"));
                long loaded = node.stderr()
                        .lines()
                        .filter(line -> line.contains("loading the group"))
                        .count();
                assertTrue(loaded >= 1 && loaded <= 3, node.address() + " has loaded " + loaded + " shards");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Engine.class)
    void lostShardsAreRestoredOrEmptiedWhileTheOthersServe(Engine engine) throws Exception {
        Path backups = location.create(folder);
        try (ClusterProcesses cluster = Layout.SHARDS.cluster(engine, folder)) {
            grow(cluster, 3, "--backup-dir", backups.toString());
            Layout.SHARDS.awaitGroups(cluster);
            NodeProcess node = cluster.nodes().get(0);
            NodeProcess lost = cluster.nodes().get(2);
            change(node, "PLACE", "shard-0", lost.address());
            change(node, "PLACE", "shard-1", lost.address());
            // The keys b, c and a are in the shards 0, 1 and 2.
            assertEquals("OK", node.askWithRetry("SET", "a", "1"));
            assertEquals("OK", node.askWithRetry("SET", "c", "3"));
            assertEquals("OK", node.askWithRetry("SET", "b", "2"));
            Object script = node.askWithRetry("SCRIPT", "LOAD", "return redis.call('INCR', KEYS[1])");
            awaitArchived(backups, "--key", "b");
            lost.kill();

            assertEquals("1", node.askWithRetry("GET", "a"));
            change(node, "RESTORE", "shard-0", "FROM", backups);
            change(node, "RESTORE", "shard-1", "EMPTY");
            NodeProcess other = cluster.nodes().get(1);
            assertEquals(3L, other.askWithRetry("EVALSHA", script, 1, "b"));
            assertEquals(1L, other.askWithRetry("EVALSHA", script, 1, "c"));

            lost.start();
            assertEquals(List.of("1", "3", "1"), lost.askWithRetry("MGET", "a", "b", "c"));
        }
    }
}
