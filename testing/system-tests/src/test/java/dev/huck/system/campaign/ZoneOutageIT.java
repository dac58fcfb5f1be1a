package dev.huck.system.campaign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.BackgroundKeyWriter;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.Engine;
import dev.huck.harness.KeyAssertions;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RequiredPrograms;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Grows a cluster with twelve shards over three zones under load, and then kills and cuts off each zone in turn. */
@Tag("long")
class ZoneOutageIT {
    private static final List<String> ZONES = List.of("a", "b", "c");
    private static final int SHARDS = 12;
    private static final int KEYS = 120;
    private static final String KEY_PREFIX = "key";
    private static final int REPLY_TIMEOUT_MILLIS = 500;

    /** Generous, because the time depends on the machine. The test prints each time. */
    private static final Duration MAX_OUTAGE = Duration.ofSeconds(30);

    @TempDir
    Path folder;

    private volatile Set<NodeProcess> lost = Set.of();

    @ParameterizedTest
    @EnumSource(Engine.class)
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void everyKeyIsServedSoonAfterTheLossOfAnyZoneAndNoWriteIsLost(Engine engine) throws Exception {
        String[] options = {"--shards", "" + SHARDS, "--max-command", "1mb"};
        String withoutNamespaces = NamespaceNetwork.unavailableReason();
        if (withoutNamespaces != null) {
            RequiredPrograms.reportSkipped("no zone is cut off: " + withoutNamespaces);
        }
        try (PartitionableNetwork network =
                        withoutNamespaces == null ? NamespaceNetwork.open() : PartitionableNetwork.loopback();
                ClusterProcesses cluster = network.supportsPartitions()
                        ? engine.cluster(folder, network, options)
                        : engine.cluster(folder, options)) {
            grow(cluster, ZONES.size());
            awaitWhole(cluster);
            NodeProcess first = cluster.nodes().get(0);
            KeyAssertions.writeKeys(first, KEY_PREFIX, KEYS);
            try (BackgroundKeyWriter writer = new BackgroundKeyWriter("load", () -> reachable(cluster))) {
                grow(cluster, engine == Engine.RATIS ? 6 : 9);
                rebalance(first);
                for (String zone : ZONES) {
                    Set<NodeProcess> nodes = Set.copyOf(nodesOf(cluster, zone));
                    awaitWhole(cluster);
                    lost = nodes;
                    long killedAt = System.nanoTime();
                    nodes.forEach(NodeProcess::killWithoutWaiting);
                    measure(engine + ", zone " + zone + " killed", killedAt, cluster, writer);
                    for (NodeProcess node : nodes) {
                        node.awaitExit();
                        node.start();
                    }
                    if (network.supportsPartitions()) {
                        awaitWhole(cluster);
                        long cutAt = System.nanoTime();
                        network.cut(nodes, Set.copyOf(reachable(cluster)));
                        measure(engine + ", zone " + zone + " cut off", cutAt, cluster, writer);
                        network.heal();
                    }
                    lost = Set.of();
                }
                awaitWhole(cluster);
                writer.stop();
                KeyAssertions.assertHasKeys(first, writer);
            }
        }
    }

    private static void grow(ClusterProcesses cluster, int size) throws Exception {
        while (cluster.nodes().size() < size) {
            cluster.add("--zone", ZONES.get(cluster.nodes().size() % ZONES.size()));
            cluster.awaitMembers(cluster.nodes().size());
        }
    }

    private static List<NodeProcess> nodesOf(ClusterProcesses cluster, String zone) {
        return IntStream.range(0, cluster.nodes().size())
                .filter(number -> ZONES.get(number % ZONES.size()).equals(zone))
                .mapToObj(cluster.nodes()::get)
                .toList();
    }

    private List<NodeProcess> reachable(ClusterProcesses cluster) {
        return cluster.nodes().stream().filter(node -> !lost.contains(node)).toList();
    }

    /** Repeats the command, which may outlast the connection's timeout. */
    private static void rebalance(NodeProcess node) {
        long end = System.nanoTime() + 5 * Await.TIMEOUT.toNanos();
        Object[] command = {"RAFT", "GROUP", "REBALANCE"};
        for (Result result = node.result(command); result.isError(); result = node.result(command)) {
            assertTrue(System.nanoTime() - end < 0, result.toString());
        }
    }

    /** Waits until all replicas have caught up, and no zone has half of the default group's voters. */
    private static void awaitWhole(ClusterProcesses cluster) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            Await.until("all shards are ready on " + node.address(), () -> {
                String groups = String.valueOf(node.ask("RAFT", "GROUP", "LIST"));
                return groups.contains("shard-" + (SHARDS - 1))
                        && !groups.contains("creating")
                        && !groups.contains("moving")
                        && "OK".equals(node.ask("RAFT", "READY", "GROUPS"));
            });
        }
        Await.until("the voters are spread", () -> {
            List<Long> voters = ZONES.stream()
                    .map(zone -> nodesOf(cluster, zone).stream()
                            .filter(node -> "yes".equals(node.info("raft").get("raft_is_voting")))
                            .count())
                    .toList();
            long all = voters.stream().mapToLong(count -> count).sum();
            return all <= 5 && voters.stream().allMatch(count -> 2 * count < all);
        });
    }

    /** Waits until each key has been read and written at one of the remaining nodes, all of which get some keys. */
    private void measure(String fault, long since, ClusterProcesses cluster, BackgroundKeyWriter writer) {
        List<NodeProcess> nodes = reachable(cluster);
        List<Integer> left = new ArrayList<>(IntStream.range(0, KEYS).boxed().toList());
        while (!left.isEmpty()) {
            assertTrue(
                    System.nanoTime() - since < MAX_OUTAGE.toNanos(), fault + ": these keys are not served: " + left);
            if (isServed(nodes.get(left.get(0) % nodes.size()), left.get(0))) {
                left.remove(/* index */ 0);
            }
        }
        System.out.println(fault + ": all keys were read and written after "
                + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - since) + " ms");
        writer.awaitMore(100);
    }

    private static boolean isServed(NodeProcess node, int number) {
        try (RespTestClient client = new RespTestClient(node.host(), node.port(), REPLY_TIMEOUT_MILLIS)) {
            Object value = client.call("GET", KEY_PREFIX + number);
            if (value instanceof RespTestClient.ErrorReply) {
                return false;
            }
            assertEquals("" + number, value);
            return "OK".equals(client.call("SET", KEY_PREFIX + number, number));
        } catch (IOException e) {
            return false;
        }
    }
}
