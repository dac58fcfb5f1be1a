package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.load.Audience;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures how idle connections and subscribers that never read affect other clients. */
final class Strangers implements Scenario {
    private static final int ROUNDS = 5;
    private static final int SILENT = 200;
    private static final int UNDECIDED = 20;
    private static final int SUBSCRIBERS = 1_000;
    private static final int DEAF = 10;
    /** These messages add up to far more than a node may buffer for a client that does not read. */
    private static final int MESSAGES = 2_000;

    private static final int LENGTH = 64 << 10;
    private static final int BUDGET_MB = 128;

    @Override
    public String name() {
        return "strangers";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        try (HuckCluster cluster = stage.cluster(3, "--memory-budget", BUDGET_MB + "mb")) {
            Sets full = Sets.BASE.through(50, 1);
            full.settle(cluster, stage.seconds(30));
            Sets calm = full.at(full.run(cluster, stage.seconds(10)).perSecond() / 2);
            Rounds before = new Rounds();
            Rounds beside = new Rounds();
            for (int i = 0; i < ROUNDS; i++) {
                before.add(calm.run(cluster, stage.seconds(10)).latency().p99());
                try (Audience silent = new Audience(cluster.address())) {
                    silent.connect(SILENT);
                    silent.connect(UNDECIDED, "GET /metr"); // Too short to tell HTTP from RESP.
                    beside.add(calm.run(cluster, stage.seconds(10)).latency().p99());
                }
            }
            findings.accept(
                    Finding.of("p99 of a SET beside %d silent connections".formatted(SILENT), beside.median(), "µs")
                            .beside(before.median())
                            .atMost(1.5));
            subscribers(cluster, stage, findings);
        }
    }

    private static void subscribers(HuckCluster cluster, Stage stage, Consumer<Finding> findings) throws IOException {
        int messages = stage.isQuick() ? MESSAGES / 10 : MESSAGES;
        double before = Memory.anonymous("", Stage.alone(cluster, 1)).figure();
        try (Audience listeners = new Audience(cluster.address());
                Audience deaf = new Audience(cluster.address())) {
            listeners.subscribe(SUBSCRIBERS - DEAF, "news");
            deaf.subscribe(DEAF, "bulk");
            double share = listeners.receive(messages, () -> {
                deaf.publish("bulk", LENGTH);
                listeners.publish("news", 100);
            });
            findings.accept(Finding.of(
                            "of %,d messages to %d subscribers arrive, beside %d that never read"
                                    .formatted(messages, SUBSCRIBERS - DEAF, DEAF),
                            100 * share,
                            "%")
                    .atLeast(100));
            double after = Memory.anonymous("", Stage.alone(cluster, 1)).figure();
            // Partly received commands, commands in progress, proposals and replies may each use one memory budget.
            findings.accept(Finding.of("extra anonymous memory of the largest node", after - before, "MB")
                    .atMost(4 * BUDGET_MB));
        }
    }
}
