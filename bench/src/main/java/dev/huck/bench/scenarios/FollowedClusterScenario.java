package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.compare.AlternatingRunner;
import dev.huck.bench.load.protocol.LoadOperationMix;
import dev.huck.bench.scenarios.ScenarioComparisons.Subject;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.FutureTask;

/** Measures what a follower costs its source, by alternating between two clusters. The follower discards the stream, so that it needs no core. */
final class FollowedClusterScenario implements ComparingScenario {
    @Override
    public String name() {
        return "followed";
    }

    @Override
    public void runRound(BenchmarkScenarioContext context, AlternatingRunner turns, ScenarioComparisons results)
            throws IOException {
        try (BenchmarkedHuckCluster alone = turns.start(() -> context.pausableCluster(3));
                BenchmarkedHuckCluster followed = turns.start(() -> context.pausableCluster(3));
                Socket link = new Socket()) {
            URI leader = URI.create("redis://" + followed.address());
            link.connect(new InetSocketAddress(leader.getHost(), leader.getPort()));
            link.getOutputStream().write("PSYNC ? -1\r\n".getBytes(StandardCharsets.US_ASCII));
            FutureTask<Long> follower =
                    new FutureTask<>(() -> link.getInputStream().transferTo(OutputStream.nullOutputStream()));
            new Thread(follower, "follower").start();
            ComparedLoad sets = new ComparedLoad(LoadOperationMix.SET, 16);
            turns.warmUp(
                    List.of(sets.on(followed), sets.on(alone)), context.plan().warmUp());
            results.compare(
                    turns,
                    new Subject("with a follower: " + sets, "without").cpuAtMost(1.18),
                    sets.on(followed),
                    sets.on(alone));
            if (follower.isDone()) {
                throw new IOException("the follower was disconnected during the measurement");
            }
        }
    }
}
