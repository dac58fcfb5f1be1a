package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.load.OneShotClient;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures the time until a single node has started, become leader and answered a SET, with an empty log and with a
 * long log.
 */
final class StartupTimeScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;
    private static final long WRITES = 1_000_000;
    private static final String LAST_INDEX_METRIC = "last_log_index";
    private static final long RETRY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    @Override
    public String name() {
        return "start";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        RepeatedMeasurements empty = new RepeatedMeasurements();
        for (int i = 0; i < ROUNDS; i++) {
            long begin = System.nanoTime();
            try (HuckNodeProcess node = context.node()) {
                empty.add(secondsUntilFirstReply(node, begin));
            }
        }
        findings.accept(ScenarioResult.of("first answer, empty log", empty.median(), "s")
                .atMost(0.6));

        // Disables automatic snapshots, so that a restart replays the whole log.
        try (HuckNodeProcess node = context.node("--snapshot-every", "1000gb")) {
            secondsUntilFirstReply(node, System.nanoTime());
            long writes = context.isQuick() ? WRITES / 10 : WRITES;
            long entries = write(node, writes);
            RepeatedMeasurements full = new RepeatedMeasurements();
            for (int i = 0; i < ROUNDS; i++) {
                node.kill();
                long begin = System.nanoTime();
                node.restart();
                full.add(secondsUntilFirstReply(node, begin));
            }
            findings.accept(ScenarioResult.of(
                            "first answer, %,d SETs in %,d entries and no snapshot".formatted(writes, entries),
                            full.median(),
                            "s")
                    .atMost(5));
        }
    }

    /**
     * Sends at least the given number of SETs, and returns the number of log entries. That number is smaller, because
     * commands that arrive together share an entry.
     */
    private static long write(HuckNodeProcess node, long minWrites) throws IOException {
        double seconds = 2;
        double written = 0;
        while (written < minWrites) {
            written += seconds * SetCommandLoad.BASE.run(node, seconds).perSecond();
        }
        return node.stat(LAST_INDEX_METRIC);
    }

    private static double secondsUntilFirstReply(HuckNodeProcess node, long begin) throws IOException {
        Await.retrying("answer", RETRY_INTERVAL_NANOS, () -> OneShotClient.call(node.address(), "SET", "key", "value"));
        return (System.nanoTime() - begin) / 1e9;
    }
}
