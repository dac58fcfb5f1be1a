package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.load.ProcessUse;
import dev.huck.bench.load.Question;
import dev.huck.bench.load.Usage;
import dev.huck.bench.load.Watch;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures the CPU cost of ticks with two idle clusters that run at the same time. One cluster has a key that expires
 * in a day, so its leader checks every second whether a tick is due. The other cluster's state machine requests no
 * ticks.
 */
final class IdleTicks implements Scenario {
    private static final double CALM_SECONDS = 30;
    private static final double SECONDS = 120;
    private static final double MICROS_A_PERCENT = 1e4;

    @Override
    public String name() {
        return "ticks";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        try (HuckCluster ticking = stage.cluster(3);
                HuckCluster plain = stage.cluster(3)) {
            Question.ask(ticking.address(), "SET", "key", "value", "EX", "86400");
            Question.ask(plain.address(), "SET", "key", "value");
            Stage.rest(stage.seconds(CALM_SECONDS));
            long before = ticking.leader().stat("last_log_index");
            double seconds = stage.seconds(SECONDS);
            Watch beside = plain.watch();
            beside.begin();
            double with = percent(Stage.alone(ticking, seconds), seconds);
            double without = percent(beside.end(1), seconds);
            long written = ticking.leader().stat("last_log_index") - before;
            findings.accept(
                    Finding.of("entries written", (double) written, "entries").atMost(0));
            findings.accept(Finding.of("CPU of three nodes without ticks", without, "% of a core"));
            findings.accept(Finding.of("more CPU with ticks", with - without, "% of a core")
                    .atMost(0.2));
        }
    }

    private static double percent(Usage usage, double seconds) {
        return usage.servers().stream().mapToDouble(ProcessUse::micros).sum() / seconds / MICROS_A_PERCENT;
    }
}
