package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.load.ProcessResourceUsage;
import dev.huck.bench.load.ResourceMonitor;
import dev.huck.bench.load.ResourceUsage;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures the CPU cost of ticks with two idle clusters that run at the same time. One cluster has a key that expires
 * in a day, so its leader checks every second whether a tick is due. The other cluster's state machine requests no
 * ticks.
 */
final class IdleTickCostScenario implements BenchmarkScenario {
    private static final double SETTLE_SECONDS = 30;
    private static final double SECONDS = 120;
    private static final double MICROS_PER_PERCENT = 1e4;

    @Override
    public String name() {
        return "ticks";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster ticking = context.cluster(3);
                BenchmarkedHuckCluster plain = context.cluster(3)) {
            OneShotClient.call(ticking.address(), "SET", "key", "value", "EX", "86400");
            OneShotClient.call(plain.address(), "SET", "key", "value");
            BenchmarkScenarioContext.sleep(context.seconds(SETTLE_SECONDS));
            long before = ticking.leader().stat("last_log_index");
            double seconds = context.seconds(SECONDS);
            ResourceMonitor beside = plain.resourceMonitor();
            beside.begin();
            double with = percent(BenchmarkScenarioContext.measureIdle(ticking, seconds), seconds);
            double without = percent(beside.end(1), seconds);
            long written = ticking.leader().stat("last_log_index") - before;
            findings.accept(ScenarioResult.of("entries written", (double) written, "entries")
                    .atMost(0));
            findings.accept(ScenarioResult.of("CPU of three nodes without ticks", without, "% of a core"));
            findings.accept(ScenarioResult.of("more CPU with ticks", with - without, "% of a core")
                    .atMost(0.2));
        }
    }

    private static double percent(ResourceUsage usage, double seconds) {
        return usage.servers().stream()
                        .mapToDouble(ProcessResourceUsage::micros)
                        .sum()
                / seconds
                / MICROS_PER_PERCENT;
    }
}
