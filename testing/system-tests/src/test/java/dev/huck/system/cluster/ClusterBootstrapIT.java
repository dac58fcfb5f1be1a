package dev.huck.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.TestScale;
import dev.huck.raft.testkit.cluster.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that empty node processes, all started with the same options, bootstrap exactly one cluster. */
@Tag("long")
class ClusterBootstrapIT {
    /** The number of bootstraps; for more, set {@code -Dhuck.it.forming=100}. */
    private static final int STARTS = TestScale.of("huck.it.forming", 1, 10);

    private static final long SEED = Long.getLong("huck.it.seed", 1);
    private static final int MAX_START_DELAY_MILLIS = 1_500;

    @TempDir
    Path folder;

    private static List<Integer> freePorts(int count) {
        Set<Integer> ports = new TreeSet<>();
        while (ports.size() < count) {
            ports.add(Ports.free());
        }
        return new ArrayList<>(ports);
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void threeNodesStartedAtRandomTimesBootstrapOneClusterAndAFourthJoins() throws Exception {
        Random random = new Random(SEED);
        for (int start = 1; start <= STARTS; start++) {
            List<Integer> free = freePorts(4);
            // The join list names only the first three nodes, so the late fourth node knows them but is unknown to
            // them.
            String known = free.get(0) + "," + free.get(1) + "," + free.get(2);
            try (ClusterProcesses cluster = new ClusterProcesses(
                    folder.resolve("start" + start),
                    () -> new ClusterProcesses.NodeLocation("127.0.0.1", free.remove(/* index */ 0), List.of()))) {
                List<String> options = List.of("-j", known, "--expect", "3");
                for (int i = 0; i < 3; i++) {
                    cluster.prepare(options);
                }
                for (NodeProcess node : cluster.nodes()) {
                    node.launch();
                    Thread.sleep(random.nextInt(MAX_START_DELAY_MILLIS)); // The sleep randomizes the start times.
                }
                cluster.awaitVoters(3);
                cluster.prepare(options).start();
                cluster.awaitVoters(4);
                cluster.awaitCaughtUp();
                Set<String> clusters = new TreeSet<>();
                for (NodeProcess node : cluster.nodes()) {
                    clusters.add(node.info("raft").get("raft_cluster_id"));
                }
                assertEquals(1, clusters.size(), "seed " + SEED + ", start " + start + ": " + clusters);
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX) // on Linux all of 127/8 is loopback
    void nodesBootstrapFromOneHostNameWithSeveralAddresses() throws Exception {
        List<String> hosts = new ArrayList<>(List.of("127.0.0.2", "127.0.0.3", "127.0.0.4"));
        Path names = Files.write(
                folder.resolve("hosts"),
                hosts.stream().map(host -> host + " tasks.huck").toList());
        int port = Ports.free();
        try (ClusterProcesses cluster = new ClusterProcesses(
                folder, () -> new ClusterProcesses.NodeLocation(hosts.remove(0), port, List.of()))) {
            cluster.jvm(NodeProcess.FAST_START_JVM_FLAGS + " -Djdk.net.hosts.file=" + names);
            for (int i = 0; i < 3; i++) {
                cluster.prepare(List.of("-j", "tasks.huck:" + port, "--expect", "3"))
                        .launch();
            }
            cluster.awaitVoters(3);
            cluster.awaitCaughtUp(); // Two nodes can elect a leader before the third hears of it, hence the wait above.
            assertEquals(
                    1,
                    cluster.nodes().stream()
                            .map(node -> node.info("raft").get("raft_cluster_id"))
                            .distinct()
                            .count());
        }
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void twoOfThreeExpectedNodesDoNotBootstrapAndReportTheMissingCount() throws Exception {
        List<Integer> free = freePorts(3);
        String known = free.get(0) + "," + free.get(1) + "," + free.get(2);
        try (ClusterProcesses cluster = new ClusterProcesses(
                folder, () -> new ClusterProcesses.NodeLocation("127.0.0.1", free.remove(/* index */ 0), List.of()))) {
            List<String> options = List.of("-j", known, "--expect", "3");
            NodeProcess one = cluster.prepare(options).start();
            NodeProcess other = cluster.prepare(options).start();
            String waits = "this node waits for 1 more of 3 nodes; has found " + other.address();
            ClusterProcesses.await(waits, () -> ("" + one.ask("SET", "a", "b")).contains(waits) ? one : null);
            assertEquals("0", one.info("raft").get("raft_cluster_id"));
            cluster.prepare(options).start();
            cluster.awaitVoters(3);
            cluster.awaitCaughtUp(); // The third node may hear of the leader late.

            // Once the cluster exists, a restarted node ignores --expect.
            one.terminate();
            one.withoutOption("--expect").withOption("--expect", "2").start();
            cluster.awaitCaughtUp();
            assertEquals("OK", one.askWithRetry("SET", "a", "b"));
        }
    }
}
