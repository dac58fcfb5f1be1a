package dev.huck.system.soak;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundProgram;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.harness.StateComparisons;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs five nodes with shards, zones, backups and a standby under load, while nodes are killed and paused and shards move.
 * Nothing may be lost, no replica may differ, and the nodes that never restart may not accumulate resources.
 */
@Tag("long")
class SoakIT {
    private static final Duration LENGTH = Duration.ofMinutes(Integer.getInteger("huck.soak.minutes", 25));
    private static final long SEED = Long.getLong("huck.it.seed", 1);
    private static final int SHARDS = 6;
    private static final long BACKLOG_MB = 12;
    private static final List<String> ZONES = List.of("a", "b", "c", "a", "b");
    /** A restart would hide a leak, so this many nodes are only paused. */
    private static final int NEVER_KILLED = 2;

    private static final long FAULT_MILLIS = 4_000;
    private static final long CALM_MILLIS = 6_000;
    /** The whole heap is resident from the start, so that any growth of the resident memory is native. */
    private static final String JVM_FLAGS = "-Xms192m -Xmx192m -XX:+AlwaysPreTouch -XX:TieredStopAtLevel=1";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final SplittableRandom random = new SplittableRandom(SEED);
    private final List<Executable> comparisons = new ArrayList<>();
    private int faults;

    @Test
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void nothingIsLostAndNoResourceGrows() throws Exception {
        Path backups = Files.createDirectory(folder.resolve("backups"));
        Map<String, Long> counters;
        try (ClusterProcesses cluster = cluster("source");
                ClusterProcesses standby = cluster("standby")) {
            for (String zone : ZONES) {
                cluster.add(
                        "--zone",
                        zone,
                        "--backup-dir",
                        backups.toString(),
                        "--backup-interval",
                        "1m",
                        "--backup-retention",
                        "1m");
                cluster.awaitMembers(cluster.nodes().size());
            }
            NodeProcess first = cluster.nodes().get(0);
            awaitReady(cluster);
            change(first, "REBALANCE");
            assertEquals("OK", first.askWithRetry("REPLICATION", "BACKLOG", BACKLOG_MB + "mb"));
            awaitReady(standby.grow(1));
            List<Object> words = new ArrayList<>(List.of(BackgroundProgram.CLONE, "follow"));
            cluster.nodes().forEach(node -> words.add(node.address()));
            words.addAll(List.of("--to", standby.nodes().get(0).address()));
            try (BackgroundProgram follow = new BackgroundProgram(folder, words.toArray())) {
                follow.awaitText("up to date");
                // On a slow machine, the load would still be filling the backlog at the first measurement.
                // Twice the backlog's size is written, because the shards get unequal parts.
                SoakLoad.fill(first, standby.nodes().get(0), (2 * BACKLOG_MB) << 20);
                counters = soak(cluster, backups);
                Await.until(
                        "the standby to have every increment",
                        () -> counters.equals(SoakLoad.counters(standby.nodes().get(0))));
            }
            StateComparisons.assertNoAlarm(cluster);
            for (NodeProcess node : cluster.nodes()) {
                assertFalse(node.stderr().contains("\tat "), node.stderr());
                assertEquals(0, node.terminate(), node.stderr());
            }
        }
        try (ClusterProcesses restored = cluster("restored")) {
            NodeProcess node = restored.add("--restore", backups.toString());
            Await.until("the restore of all shards", () -> "OK".equals(node.ask("RAFT", "READY", "GROUPS")));
            assertEquals(counters, SoakLoad.counters(node));
        }
        assertAll(comparisons);
    }

    private ClusterProcesses cluster(String name) {
        String options = "--shards " + SHARDS + " --snapshot-every 4mb --log-tail 1mb"
                + " --election-timeout-min 1500ms --election-timeout-max 2500ms";
        ClusterProcesses cluster = new ClusterProcesses(folder.resolve(name), options.split(" "));
        cluster.jvm(JVM_FLAGS);
        return cluster;
    }

    /** Returns the counters' values at the end. */
    private Map<String, Long> soak(ClusterProcesses cluster, Path backups) throws Exception {
        List<NodeProcess> measured = cluster.nodes().subList(0, NEVER_KILLED);
        long start = System.nanoTime();
        try (SoakLoad load = new SoakLoad(cluster.nodes(), SEED)) {
            injectFaults(cluster, load, start + LENGTH.toNanos() / 5);
            List<NodeResources> before = new ArrayList<>();
            for (NodeProcess node : measured) {
                before.add(NodeResources.of(node, backups));
            }
            injectFaults(cluster, load, start + LENGTH.toNanos());

            for (int i = 0; i < measured.size(); i++) {
                NodeResources early = before.get(i);
                NodeResources late = NodeResources.of(measured.get(i), backups);
                System.out.println("node " + (i + 1) + " after a fifth: " + early + "\nnode " + (i + 1)
                        + " at the end:    " + late);
                comparisons.add(() -> late.assertCloseTo(early));
            }
            System.out.println(faults + " faults and moves, " + load.steps() + " steps of the load");
            return load.stopAndVerify();
        }
    }

    private void injectFaults(ClusterProcesses cluster, SoakLoad load, long end) throws Exception {
        List<NodeProcess> nodes = cluster.nodes();
        while (System.nanoTime() - end < 0) {
            switch (faults++ % 3) {
                case 0 -> {
                    NodeProcess node = nodes.get(random.nextInt(NEVER_KILLED, nodes.size()));
                    node.kill();
                    Thread.sleep(FAULT_MILLIS);
                    node.start();
                }
                case 1 -> {
                    NodeProcess node = nodes.get(random.nextInt(nodes.size()));
                    node.pause();
                    Thread.sleep(FAULT_MILLIS);
                    node.resume();
                }
                default -> moveShardAndBack(nodes);
            }
            awaitReady(cluster);
            load.awaitProgress();
            Thread.sleep(CALM_MILLIS);
        }
    }

    /** The replica returns, so that each measurement sees the same replicas. */
    private void moveShardAndBack(List<NodeProcess> nodes) throws Exception {
        String shard = "shard-" + random.nextInt(SHARDS);
        List<String> holders = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (NodeProcess node : nodes) {
            try (Stream<Path> replicas = Files.list(node.data().resolve("groups"))) {
                boolean holds = replicas.anyMatch(
                        replica -> replica.getFileName().toString().startsWith(shard + "."));
                (holds ? holders : others).add(node.address());
            }
        }
        assertEquals(3, holders.size(), shard + " is on " + holders);
        List<String> moved = new ArrayList<>(holders);
        moved.set(random.nextInt(moved.size()), others.get(random.nextInt(others.size())));
        for (List<String> placement : List.of(moved, holders)) {
            change(
                    nodes.get(0),
                    Stream.concat(Stream.of("PLACE", shard), placement.stream()).toArray());
        }
    }

    private static void change(NodeProcess node, Object... words) throws Exception {
        Object[] command =
                Stream.concat(Stream.of("RAFT", "GROUP"), Stream.of(words)).toArray();
        try (RespTestClient client = new RespTestClient(node.host(), node.port(), 300_000)) {
            assertEquals(List.of("OK"), client.pipelineWithRetry(List.<Object[]>of(command)));
        }
    }

    private static void awaitReady(ClusterProcesses cluster) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            Await.until(
                    "all shards are ready on " + node.address(),
                    () -> String.valueOf(node.ask("RAFT", "GROUP", "LIST")).split("state, ready", -1).length
                                    > SHARDS + 1
                            && "OK".equals(node.ask("RAFT", "READY", "GROUPS")));
        }
    }
}
