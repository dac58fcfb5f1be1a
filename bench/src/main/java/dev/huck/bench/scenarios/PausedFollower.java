package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.HuckNode;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Span;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures throughput while a follower is paused for a minute, as if its host were suspended, and while the follower
 * catches up.
 */
final class PausedFollower implements Scenario {
    @Override
    public String name() {
        return "pause";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        try (HuckCluster cluster = stage.cluster(3)) {
            Sets.BASE.settle(cluster, stage.seconds(30));
            double before = Sets.BASE.run(cluster, stage.seconds(20)).perSecond();

            HuckNode follower = cluster.follower();
            follower.pause();
            double paused = Sets.BASE.run(cluster, stage.seconds(60)).perSecond();
            long missed = cluster.leader().stat("commit_index");
            follower.resume();
            Span back = Span.until(Sets.BASE, cluster, () -> follower.stat("applied_index") >= missed);

            double undisturbed =
                    (before + Sets.BASE.run(cluster, stage.seconds(20)).perSecond()) / 2;
            findings.accept(Finding.of("follower paused for %.0f s".formatted(stage.seconds(60)), paused, "SET/s")
                    .beside(undisturbed)
                    .atLeast(0.8));
            findings.accept(Finding.of("while it catches up", back.perSecond(), "SET/s")
                    .beside(undisturbed)
                    .atLeast(0.8));
            findings.accept(Finding.of("time to catch up", back.seconds(), "s"));
        }
    }
}
