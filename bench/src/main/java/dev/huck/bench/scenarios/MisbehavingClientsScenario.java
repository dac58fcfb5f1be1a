package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.PassiveClients;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures how thousands of clients that stay idle, stall in the middle of a command or never read affect a healthy
 * client's latency.
 */
final class MisbehavingClientsScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;
    /** Half of these clients send nothing, and the other half send an incomplete command. */
    private static final int STALLED_CLIENTS = 10_000;

    private static final int NON_READING_CLIENTS = 1_000;
    /** Each non-reading client requests 6 MB, so together they request far more than a node may buffer. */
    private static final int REQUESTS_PER_CLIENT = 100;

    private static final int VALUE_BYTES = 64 << 10;
    /** File descriptors needed in addition to the connections: libraries, logs and the JVM's own files. */
    private static final int OTHER_FILES = 500;

    private static final int BUDGET_MB = 128;

    @Override
    public String name() {
        return "crowd";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        int stalled = context.isQuick() ? STALLED_CLIENTS / 10 : STALLED_CLIENTS;
        int nonReading = context.isQuick() ? NON_READING_CLIENTS / 10 : NON_READING_CLIENTS;
        int files = stalled + nonReading + OTHER_FILES;
        if (BenchmarkHost.maxOpenFiles() < files) {
            throw new ScenarioSkippedException("a process may only have " + BenchmarkHost.maxOpenFiles()
                    + " open files: run ulimit -n " + files + " first");
        }
        try (BenchmarkedHuckCluster cluster =
                context.cluster(3, "--max-connections", "" + files, "--memory-budget", BUDGET_MB + "mb")) {
            SetCommandLoad full = SetCommandLoad.BASE.withConnections(50, 1);
            full.warmUp(cluster, context.seconds(30));
            SetCommandLoad healthy =
                    full.withRate(full.run(cluster, context.seconds(10)).perSecond() / 2);
            double memory = MemoryUsageScenario.anonymousMemory("", BenchmarkScenarioContext.measureIdle(cluster, 1))
                    .value();
            long term = cluster.leader().stat("term");
            RepeatedMeasurements before = new RepeatedMeasurements();
            RepeatedMeasurements whileConnecting = new RepeatedMeasurements();
            RepeatedMeasurements beside = new RepeatedMeasurements();
            double peakMemory = memory;
            for (int i = 0; i < ROUNDS; i++) {
                before.add(healthy.run(cluster, context.seconds(10)).latency().p99());
                try (PassiveClients crowd = new PassiveClients(cluster.address())) {
                    crowd.connect(stalled / 2);
                    crowd.connect(stalled - stalled / 2, "*2\r\n$3\r\nGET\r\n$1000\r\nabc");
                    crowd.connectNonReading(nonReading, REQUESTS_PER_CLIENT, VALUE_BYTES);
                    whileConnecting.add(
                            healthy.run(cluster, context.seconds(10)).latency().p99());
                    beside.add(
                            healthy.run(cluster, context.seconds(10)).latency().p99());
                    peakMemory = Math.max(
                            peakMemory,
                            MemoryUsageScenario.anonymousMemory("", BenchmarkScenarioContext.measureIdle(cluster, 1))
                                    .value());
                }
            }
            String description = "%,d clients that stall and %,d that never read".formatted(stalled, nonReading);
            findings.accept(ScenarioResult.of("p99 of a SET beside " + description, beside.median(), "µs")
                    .withBaseline(before.median())
                    .atMost(2));
            findings.accept(
                    ScenarioResult.of("p99 of a SET just after these clients connect", whileConnecting.median(), "µs")
                            .withBaseline(before.median()));
            findings.accept(ScenarioResult.of(
                            "elections meanwhile", (double) (cluster.leader().stat("term") - term), "")
                    .atMost(0));
            // Partly received commands, commands in progress, proposals and replies may each use one memory budget.
            findings.accept(ScenarioResult.of("extra anonymous memory of the largest node", peakMemory - memory, "MB")
                    .atMost(4 * BUDGET_MB));
        }
    }
}
