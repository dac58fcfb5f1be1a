package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ScenarioSkippedException;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Compares a cluster with one group with that of another build. It has options of its own. */
final class OtherBuildScenario implements ComparingScenario {
    /** The loads, by their names on the command line. */
    private enum Choice {
        SET1(LoadOperationMix.SET, 1),
        SET16(LoadOperationMix.SET, 16),
        GET1(LoadOperationMix.GET, 1),
        GET16(LoadOperationMix.GET, 16);

        private final LoadOperationMix command;
        private final int pipeline;

        Choice(LoadOperationMix command, int pipeline) {
            this.command = command;
            this.pipeline = pipeline;
        }
    }

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "the launcher of another build, with which the scenario 'builds' compares")
    private @Nullable Path baseline;

    @Option(names = "--nodes", paramLabel = "N", description = "nodes of each cluster in 'builds' (default: 3)")
    private int nodes = 3;

    @Option(
            names = "--loads",
            paramLabel = "NAME",
            split = ",",
            description = "commands and pipelines in 'builds' (default: all): set1, set16, get1, get16")
    private List<Choice> choices = List.of(Choice.values());

    @Nullable
    Path baseline() {
        return baseline;
    }

    int nodes() {
        return nodes;
    }

    @Override
    public String name() {
        return "builds";
    }

    @Override
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        Path script = baseline;
        if (script == null) {
            throw new ScenarioSkippedException("name another checkout's bin/clone with --baseline");
        }
        List<ComparedLoad> loads = choices.stream()
                .distinct()
                .map(choice -> new ComparedLoad(choice.command, choice.pipeline))
                .toList();
        try (BenchmarkedHuckCluster other = turns.start(() -> context.pausableCluster(script, nodes));
                BenchmarkedHuckCluster own = turns.start(() -> context.pausableCluster(nodes))) {
            for (BenchmarkedHuckCluster cluster : List.of(other, own)) {
                turns.switchTo(cluster);
                SetCommandLoad.BASE.fill(cluster);
            }
            turns.warmUp(
                    loads.stream()
                            .flatMap(load -> Stream.of(load.on(other), load.on(own)))
                            .toList(),
                    context.plan().warmUp() / loads.size());
            for (ComparedLoad load : loads) {
                results.compare(
                        turns, new Subject(load.toString(), "").rateAtLeast(0.97), load.on(own), load.on(other));
            }
        }
    }
}
