package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.cluster.NodeFootprint;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.load.ResourceUsage;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.FootprintGrowth;
import dev.huck.bench.scenarios.support.GroupClient;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Creates 100 groups on three nodes, measures what they cost while idle, and kills a node. */
final class ManyGroupsScenario implements BenchmarkScenario {
    private static final int GROUPS = 100;
    private static final double SETTLE_SECONDS = 30;
    private static final double IDLE_SECONDS = 20;
    private static final double MICROS_PER_PERCENT = 1e4;

    @Override
    public String name() {
        return "groups";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        List<String> names =
                IntStream.range(0, context.count(GROUPS)).mapToObj(i -> "g" + i).toList();
        try (BenchmarkedHuckCluster cluster = context.cluster(3)) {
            ResourceUsage alone = BenchmarkScenarioContext.measureIdle(cluster, context.seconds(5));
            List<NodeFootprint> before = FootprintGrowth.measure(cluster);
            create(cluster, names, findings);

            BenchmarkScenarioContext.sleep(context.seconds(SETTLE_SECONDS));
            double seconds = context.seconds(IDLE_SECONDS);
            ResourceUsage idle = BenchmarkScenarioContext.measureIdle(cluster, seconds);
            double micros = idle.servers().stream()
                    .mapToDouble(ProcessResourceUsage::micros)
                    .max()
                    .orElseThrow();
            findings.accept(ScenarioResult.of(
                            "CPU of the busiest node, " + names.size() + " idle groups",
                            micros / seconds / MICROS_PER_PERCENT,
                            "% of a core")
                    .atMost(5));
            double moreMemory = IntStream.range(0, idle.servers().size())
                    .mapToDouble(node -> idle.servers().get(node).anonymousMb()
                            - alone.servers().get(node).anonymousMb())
                    .max()
                    .orElseThrow();
            findings.accept(ScenarioResult.of("more anonymous memory than with one group", moreMemory, "MB")
                    .atMost(150));
            FootprintGrowth growth = new FootprintGrowth(before, FootprintGrowth.measure(cluster));
            findings.accept(ScenarioResult.of("more live heap", growth.largest(NodeFootprint::liveHeapMb), "MB"));
            findings.accept(ScenarioResult.of("more threads", growth.largest(NodeFootprint::threads), "")
                    .atMost(64));
            findings.accept(ScenarioResult.of("more open files", growth.largest(NodeFootprint::openFiles), ""));

            findings.accept(ScenarioResult.of(
                            "from kill -9 of a node until every group has accepted a write",
                            failoverSeconds(cluster, names),
                            "s")
                    .atMost(3));
        }
    }

    private static void create(BenchmarkedHuckCluster cluster, List<String> names, Consumer<ScenarioResult> findings)
            throws IOException {
        RepeatedMeasurements times = new RepeatedMeasurements();
        double slowest = 0;
        try (GroupClient client = new GroupClient(cluster.leader())) {
            for (String name : names) {
                double millis = client.run("CREATE", name);
                times.add(millis);
                slowest = Math.max(slowest, millis);
            }
        }
        findings.accept(ScenarioResult.of("create a group, median", times.median(), "ms")
                .atMost(500));
        findings.accept(ScenarioResult.of("create a group, slowest", slowest, "ms"));
    }

    /** Kills the default group's leader, which also leads a third of the other groups. */
    private static double failoverSeconds(BenchmarkedHuckCluster cluster, List<String> names) throws IOException {
        HuckNodeProcess victim = cluster.leader();
        HuckNodeProcess survivor = cluster.follower();
        List<GroupClient> clients = new ArrayList<>();
        try {
            clients.add(new GroupClient(survivor)); // For the default group.
            for (String name : names) {
                GroupClient client = new GroupClient(survivor);
                clients.add(client);
                client.run("USE", name);
            }
            writeWithEach(clients);
            long begin = System.nanoTime();
            victim.kill();
            writeWithEach(clients);
            return (System.nanoTime() - begin) / 1e9;
        } finally {
            for (GroupClient client : clients) {
                client.close();
            }
        }
    }

    private static void writeWithEach(List<GroupClient> clients) throws IOException {
        long begin = System.nanoTime();
        for (List<GroupClient> waiting = clients; !waiting.isEmpty(); ) {
            if (System.nanoTime() - begin > Await.TIMEOUT.toNanos()) {
                throw new IOException(waiting.size() + " groups accept no write");
            }
            for (GroupClient client : waiting) {
                client.sendWrite();
            }
            List<GroupClient> failed = new ArrayList<>();
            for (GroupClient client : waiting) {
                if (!client.awaitWrite()) {
                    failed.add(client);
                }
            }
            waiting = failed;
        }
    }
}
