package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.RepeatedMeasurements;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Compares the throughput of a cluster with one group with that of another build. The clusters take turns. */
final class OtherBuildScenario implements BenchmarkScenario {
    private static final SetCommandLoad BASE = SetCommandLoad.BASE;
    private static final int ROUNDS = 10;
    private static final double ROUND_SECONDS = 1;
    private static final double WARM_UP_SECONDS = 10;

    private record MeasuredLoad(LoadOperationMix command, int pipeline) {}

    private static final List<MeasuredLoad> LOADS = List.of(
            new MeasuredLoad(LoadOperationMix.SET, 1),
            new MeasuredLoad(LoadOperationMix.SET, 16),
            new MeasuredLoad(LoadOperationMix.GET, 16));

    /** The rounds of one load on one cluster. */
    private record Rounds(BenchmarkedHuckCluster cluster, RepeatedMeasurements rates, RepeatedMeasurements cpuMicros) {
        Rounds(BenchmarkedHuckCluster cluster) {
            this(cluster, new RepeatedMeasurements(), new RepeatedMeasurements());
        }

        void measure(MeasuredLoad load, double seconds) throws IOException {
            LoadResult result = runLoad(cluster, load, seconds);
            rates.add(result.perSecond());
            cpuMicros.add(result.usage().serverMicros());
        }
    }

    @Override
    public String name() {
        return "builds";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster other = context.baselineCluster();
                BenchmarkedHuckCluster own = context.cluster(3)) {
            for (BenchmarkedHuckCluster cluster : List.of(other, own)) {
                BASE.fill(cluster);
                for (MeasuredLoad load : LOADS) {
                    runLoad(cluster, load, context.seconds(WARM_UP_SECONDS));
                }
            }
            for (MeasuredLoad load : LOADS) {
                Rounds ofOther = new Rounds(other);
                Rounds ofOwn = new Rounds(own);
                for (int round = 0; round < ROUNDS; round++) {
                    for (Rounds next : round % 2 == 0 ? List.of(ofOther, ofOwn) : List.of(ofOwn, ofOther)) {
                        next.measure(load, context.seconds(ROUND_SECONDS));
                    }
                }
                String what = load.command().name() + ", pipeline " + load.pipeline();
                findings.accept(ScenarioResult.of(what, ofOwn.rates().median(), "/s")
                        .withBaseline(ofOther.rates().median())
                        .atLeast(0.97));
                findings.accept(ScenarioResult.of(
                                "CPU time per " + what, ofOwn.cpuMicros().median(), "µs")
                        .withBaseline(ofOther.cpuMicros().median()));
            }
        }
    }

    private static LoadResult runLoad(BenchmarkedHuckCluster cluster, MeasuredLoad load, double seconds)
            throws IOException {
        LoadSpec spec = new LoadSpec(
                List.of(cluster.address()),
                BASE.connections(),
                load.pipeline(),
                load.command(),
                BASE.size(),
                BASE.keys(),
                false,
                0,
                seconds,
                0,
                null);
        return LoadGenerator.run(spec, cluster.resourceMonitor());
    }
}
