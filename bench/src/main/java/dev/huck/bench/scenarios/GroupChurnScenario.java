package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.NodeFootprint;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.FootprintGrowth;
import dev.huck.bench.scenarios.support.GroupClient;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Creates a group, writes to it and drops it, 1,000 times, and measures what the nodes hold afterwards. */
final class GroupChurnScenario implements BenchmarkScenario {
    private static final int CYCLES = 1_000;

    /** These cycles come before the first measurement. They start the pools of threads, and load the classes. */
    private static final int WARM_UP_CYCLES = 20;

    /** Nodes delete their replicas in the background. */
    private static final double SETTLE_SECONDS = 2;

    @Override
    public String name() {
        return "churn";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.cluster(3);
                GroupClient client = new GroupClient(cluster.leader())) {
            churn(client, "warm", WARM_UP_CYCLES);
            List<NodeFootprint> before = FootprintGrowth.measure(cluster);
            int cycles = context.count(CYCLES);
            double millis = churn(client, "g", cycles);
            FootprintGrowth growth = new FootprintGrowth(before, FootprintGrowth.measure(cluster));

            findings.accept(ScenarioResult.of("create a group, median of %,d".formatted(cycles), millis, "ms")
                    .atMost(500));
            // The JVM starts and ends threads of its own, and the default group's log and its cache grow with each
            // change.
            findings.accept(
                    ScenarioResult.of("more threads after all are dropped", growth.largest(NodeFootprint::threads), "")
                            .atMost(8));
            findings.accept(ScenarioResult.of("more open files", growth.largest(NodeFootprint::openFiles), "")
                    .atMost(8));
            findings.accept(ScenarioResult.of("more live heap", growth.largest(NodeFootprint::liveHeapMb), "MB")
                    .atMost(8));
            findings.accept(ScenarioResult.of("more direct buffers", growth.largest(NodeFootprint::directBuffers), "")
                    .atMost(100));
            long folders = growth.after().stream()
                    .mapToLong(NodeFootprint::replicaFolders)
                    .sum();
            findings.accept(ScenarioResult.of("folders of replicas left", (double) folders, "")
                    .atMost(0));
        }
    }

    /** Returns the median milliseconds to create a group. */
    private static double churn(GroupClient client, String prefix, int cycles) throws IOException {
        RepeatedMeasurements times = new RepeatedMeasurements();
        for (int i = 0; i < cycles; i++) {
            times.add(client.run("CREATE", prefix + i));
            client.run("USE", prefix + i);
            do {
                client.sendWrite();
            } while (!client.awaitWrite());
            client.run("USE", "default");
            client.run("DROP", prefix + i);
        }
        BenchmarkScenarioContext.sleep(SETTLE_SECONDS);
        return times.median();
    }
}
