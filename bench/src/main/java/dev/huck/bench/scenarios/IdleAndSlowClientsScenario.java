package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.PassiveClients;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures how idle connections and subscribers that never read affect other clients. */
final class IdleAndSlowClientsScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;
    private static final int IDLE_CONNECTIONS = 200;
    private static final int PARTIAL_HTTP_CONNECTIONS = 20;
    private static final int SUBSCRIBERS = 1_000;
    private static final int NON_READING_SUBSCRIBERS = 10;
    /** These messages add up to far more than a node may buffer for a client that does not read. */
    private static final int MESSAGES = 2_000;

    private static final int MESSAGE_BYTES = 64 << 10;
    private static final int BUDGET_MB = 128;

    @Override
    public String name() {
        return "strangers";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.cluster(3, "--memory-budget", BUDGET_MB + "mb")) {
            SetCommandLoad full = SetCommandLoad.BASE.withConnections(50, 1);
            full.warmUp(cluster, context.seconds(30));
            SetCommandLoad halfLoad =
                    full.withRate(full.run(cluster, context.seconds(10)).perSecond() / 2);
            RepeatedMeasurements before = new RepeatedMeasurements();
            RepeatedMeasurements beside = new RepeatedMeasurements();
            for (int i = 0; i < ROUNDS; i++) {
                before.add(halfLoad.run(cluster, context.seconds(10)).latency().p99());
                try (PassiveClients silent = new PassiveClients(cluster.address())) {
                    silent.connect(IDLE_CONNECTIONS);
                    silent.connect(PARTIAL_HTTP_CONNECTIONS, "GET /metr"); // Too short to tell HTTP from RESP.
                    beside.add(
                            halfLoad.run(cluster, context.seconds(10)).latency().p99());
                }
            }
            findings.accept(ScenarioResult.of(
                            "p99 of a SET beside %d silent connections".formatted(IDLE_CONNECTIONS),
                            beside.median(),
                            "µs")
                    .withBaseline(before.median())
                    .atMost(1.5));
            subscribers(cluster, context, findings);
        }
    }

    private static void subscribers(
            BenchmarkedHuckCluster cluster, BenchmarkScenarioContext context, Consumer<ScenarioResult> findings)
            throws IOException {
        int messages = context.isQuick() ? MESSAGES / 10 : MESSAGES;
        double before = MemoryUsageScenario.anonymousMemory("", BenchmarkScenarioContext.measureIdle(cluster, 1))
                .value();
        try (PassiveClients listeners = new PassiveClients(cluster.address());
                PassiveClients nonReading = new PassiveClients(cluster.address())) {
            listeners.subscribe(SUBSCRIBERS - NON_READING_SUBSCRIBERS, "news");
            nonReading.subscribe(NON_READING_SUBSCRIBERS, "bulk");
            double share = listeners.receive(messages, () -> {
                nonReading.publish("bulk", MESSAGE_BYTES);
                listeners.publish("news", 100);
            });
            findings.accept(ScenarioResult.of(
                            "of %,d messages to %d subscribers arrive, beside %d that never read"
                                    .formatted(
                                            messages, SUBSCRIBERS - NON_READING_SUBSCRIBERS, NON_READING_SUBSCRIBERS),
                            100 * share,
                            "%")
                    .atLeast(100));
            double after = MemoryUsageScenario.anonymousMemory("", BenchmarkScenarioContext.measureIdle(cluster, 1))
                    .value();
            // Partly received commands, commands in progress, proposals and replies may each use one memory budget.
            findings.accept(ScenarioResult.of("extra anonymous memory of the largest node", after - before, "MB")
                    .atMost(4 * BUDGET_MB));
        }
    }
}
