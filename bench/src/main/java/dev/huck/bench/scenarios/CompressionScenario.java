package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures SETs of large values with and without {@code --compression}. */
final class CompressionScenario implements BenchmarkScenario {
    private static final SetCommandLoad LARGE_VALUES =
            SetCommandLoad.BASE.withConnections(50, 1).withValueSize(64 << 10).withKeys(1_000);

    private record CompressionResult(LoadResult load, double logged, double sent) {}

    @Override
    public String name() {
        return "compression";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        CompressionResult plain = run(context);
        CompressionResult compressed = run(context, "--compression");
        findings.accept(ScenarioResult.of("values of 64 KiB that shrink to 0.6", compressed.load.perSecond(), "SET/s")
                .withBaseline(plain.load.perSecond()));
        findings.accept(
                ScenarioResult.of("CPU time per SET", compressed.load.usage().serverMicros(), "µs")
                        .withBaseline(plain.load.usage().serverMicros()));
        findings.accept(ScenarioResult.of("written to the leader's log per SET", compressed.logged, "KiB")
                .withBaseline(plain.logged));
        findings.accept(ScenarioResult.of("sent to the followers per SET", compressed.sent, "KiB")
                .withBaseline(plain.sent));
    }

    private static CompressionResult run(BenchmarkScenarioContext context, String... options) throws IOException {
        try (BenchmarkedHuckCluster cluster = context.cluster(3, options)) {
            HuckNodeProcess leader = cluster.leader();
            LARGE_VALUES.fill(cluster);
            long sets = leader.stat("commands_applied");
            double logged = leader.stat("log_bytes_written") / 1024.0 / sets;
            double sent = leader.stat("peer_bytes_sent") / 1024.0 / sets;
            LARGE_VALUES.warmUp(cluster, context.seconds(20));
            return new CompressionResult(LARGE_VALUES.run(cluster, context.seconds(20)), logged, sent);
        }
    }
}
