package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/** Compares the CPU time per SET with 50 and with 5,000 connections, at the same request rate. */
final class ManyConnectionsScenario implements BenchmarkScenario {
    private static final int ROUNDS = 5;
    private static final int FEW = 50;
    private static final int MANY = 5_000;
    /** File descriptors needed in addition to the connections: libraries, logs and the JVM's own files. */
    private static final int OTHER_FILES = 500;

    @Override
    public String name() {
        return "connections";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        if (BenchmarkHost.maxOpenFiles() < MANY + OTHER_FILES) {
            throw new ScenarioSkippedException("a process may only have " + BenchmarkHost.maxOpenFiles()
                    + " open files: run ulimit -n " + (MANY + OTHER_FILES) + " first");
        }
        RepeatedMeasurements costOfFew = new RepeatedMeasurements();
        RepeatedMeasurements costOfMany = new RepeatedMeasurements();
        try (BenchmarkedHuckCluster cluster = context.cluster(3)) {
            SetCommandLoad full = SetCommandLoad.BASE.withConnections(FEW, 1);
            full.warmUp(cluster, context.seconds(30));
            // The rate is fixed, because at full load more connections produce larger batches, which are cheaper per
            // SET.
            SetCommandLoad few =
                    full.withRate(full.run(cluster, context.seconds(20)).perSecond() / 2);
            SetCommandLoad many = few.withConnections(MANY, 1);
            for (int i = 0; i < ROUNDS; i++) {
                costOfFew.add(few.cpuMicrosPerSet(cluster, context.seconds(10)));
                costOfMany.add(many.cpuMicrosPerSet(cluster, context.seconds(10)));
            }
        }
        findings.accept(ScenarioResult.of(
                        "CPU time per SET, %,d connections compared with %d".formatted(MANY, FEW),
                        costOfMany.median(),
                        "µs")
                .withBaseline(costOfFew.median())
                .atMost(1.5));
    }
}
