package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.HuckNode;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Span;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures throughput while a fourth node joins a cluster under load and receives a million keys as a snapshot. */
final class NewNode implements Scenario {
    @Override
    public String name() {
        return "join";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        Sets sets = Sets.BASE.over(1_000_000);
        try (HuckCluster cluster = stage.cluster(3)) {
            sets.fill(cluster);
            sets.settle(cluster, stage.seconds(30));
            double before = sets.run(cluster, stage.seconds(20)).perSecond();

            HuckNode node = cluster.add();
            Span joining = Span.until(sets, cluster, cluster::isWhole);
            if (cluster.leader().stat("sent_install_snapshot") == 0) {
                throw new IOException("the new node received no snapshot");
            }
            cluster.remove(node);

            double undisturbed = (before + sets.run(cluster, stage.seconds(20)).perSecond()) / 2;
            findings.accept(Finding.of("while the new node joins", joining.perSecond(), "SET/s")
                    .beside(undisturbed)
                    .atLeast(0.8));
            findings.accept(Finding.of("time until it is a voter", joining.seconds(), "s"));
        }
    }
}
