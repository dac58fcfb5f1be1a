package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.load.LoadGenerator;
import dev.huck.bench.load.LoadSpec;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.support.AlternatingLoads;
import dev.huck.bench.scenarios.support.AlternatingLoads.Medians;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * A command that the connections of {@link SetCommandLoad#BASE} send to Huck and to a baseline in turn.
 *
 * @param goal the goal for the ratio of the rates
 */
record ComparedLoad(String name, LoadOperationMix command, int pipeline, double goal) {
    static final double NO_GOAL = Double.NEGATIVE_INFINITY;

    private static final double LEAD_IN_SECONDS = 0.1;

    /** Returns this load on a server. */
    AlternatingLoads.Load on(ServerUnderTest server) {
        return seconds -> on(server, server.address()).run(seconds);
    }

    /** Returns this load on one of a server's addresses. */
    AlternatingLoads.Load on(ServerUnderTest server, String address) {
        SetCommandLoad base = SetCommandLoad.BASE;
        return seconds -> LoadGenerator.run(
                new LoadSpec(
                        List.of(address),
                        base.connections(),
                        pipeline,
                        command,
                        base.size(),
                        base.keys(),
                        false,
                        LEAD_IN_SECONDS,
                        seconds,
                        0,
                        null),
                server.resourceMonitor());
    }

    ComparedLoad withCommand(LoadOperationMix other) {
        return new ComparedLoad(name, other, pipeline, goal);
    }

    /** Runs each load twice, so that the JIT compiler has seen all of them before the second pass. */
    static void warmUp(List<AlternatingLoads.Load> loads, double seconds) throws IOException {
        AlternatingLoads.measure(2, seconds / 2 / loads.size(), loads);
    }

    /** Reports the rate, the 99th percentile and the CPU time of Huck and of the baseline, and returns Huck's rate. */
    double compare(
            MeasurementPlan plan,
            AlternatingLoads.Load huck,
            String baselineName,
            AlternatingLoads.Load baseline,
            Consumer<ScenarioResult> findings)
            throws IOException {
        List<Medians> medians = AlternatingLoads.measure(plan.rounds(), plan.seconds(), List.of(huck, baseline));
        Medians ours = medians.get(0);
        Medians theirs = medians.get(1);
        String description = name + ", pipeline " + pipeline;
        findings.accept(ScenarioResult.of(description, ours.rate(), "/s")
                .withBaseline(baselineName, theirs.rate())
                .atLeast(goal));
        findings.accept(ScenarioResult.of(description + ": p99", ours.p99Micros(), "µs")
                .withBaseline(baselineName, theirs.p99Micros()));
        findings.accept(ScenarioResult.of(description + ": CPU time", ours.cpuMicros(), "µs")
                .withBaseline(baselineName, theirs.cpuMicros()));
        return ours.rate();
    }
}
