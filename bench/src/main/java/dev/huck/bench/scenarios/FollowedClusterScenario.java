package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.scenarios.support.AlternatingLoads;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.MeasurementPlan;
import dev.huck.bench.scenarios.support.SetCommandLoad;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Measures what a follower costs its source, by alternating between two clusters. The follower discards the stream, so that it needs no core. */
final class FollowedClusterScenario implements BenchmarkScenario {
    @Override
    public String name() {
        return "followed";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        try (BenchmarkedHuckCluster alone = context.cluster(3);
                BenchmarkedHuckCluster followed = context.cluster(3);
                Socket link = new Socket()) {
            URI leader = URI.create("redis://" + followed.address());
            link.connect(new InetSocketAddress(leader.getHost(), leader.getPort()));
            link.getOutputStream().write("PSYNC ? -1\r\n".getBytes(StandardCharsets.US_ASCII));
            FutureTask<Long> follower =
                    new FutureTask<>(() -> link.getInputStream().transferTo(OutputStream.nullOutputStream()));
            new Thread(follower, "follower").start();
            List<AlternatingLoads.Load> loads = List.of(
                    seconds -> SetCommandLoad.BASE.run(followed, seconds),
                    seconds -> SetCommandLoad.BASE.run(alone, seconds));
            MeasurementPlan plan = context.plan();
            ComparedLoad.warmUp(loads, 2 * plan.warmUp());
            List<AlternatingLoads.Medians> medians = AlternatingLoads.measure(3 * plan.rounds(), plan.seconds(), loads);
            if (follower.isDone()) {
                throw new IOException("the follower was disconnected during the measurement");
            }
            findings.accept(ScenarioResult.of(
                            "SETs for a second of the nodes' CPU time, with a follower",
                            1e6 / medians.get(0).cpuMicros(),
                            "SET/s")
                    .withBaseline(1e6 / medians.get(1).cpuMicros())
                    .atLeast(0.85));
            findings.accept(ScenarioResult.of(
                            "throughput with a follower", medians.get(0).rate(), "SET/s")
                    .withBaseline(medians.get(1).rate()));
        }
    }
}
