package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.Machine;
import dev.huck.bench.load.Audience;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Skipped;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures how thousands of clients that stay idle, stall in the middle of a command or never read affect a healthy
 * client's latency.
 */
final class Crowd implements Scenario {
    private static final int ROUNDS = 5;
    /** Half of these clients send nothing, and the other half send an incomplete command. */
    private static final int SILENT = 10_000;

    private static final int DEAF = 1_000;
    /** Each non-reading client requests 6 MB, so together they request far more than a node may buffer. */
    private static final int QUESTIONS = 100;

    private static final int LENGTH = 64 << 10;
    /** File descriptors needed in addition to the connections: libraries, logs and the JVM's own files. */
    private static final int OTHER_FILES = 500;

    private static final int BUDGET_MB = 128;

    @Override
    public String name() {
        return "crowd";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        int silent = stage.isQuick() ? SILENT / 10 : SILENT;
        int deaf = stage.isQuick() ? DEAF / 10 : DEAF;
        int files = silent + deaf + OTHER_FILES;
        if (Machine.openFiles() < files) {
            throw new Skipped("a process may only have " + Machine.openFiles() + " open files: run ulimit -n " + files
                    + " first");
        }
        try (HuckCluster cluster =
                stage.cluster(3, "--max-connections", "" + files, "--memory-budget", BUDGET_MB + "mb")) {
            Sets full = Sets.BASE.through(50, 1);
            full.settle(cluster, stage.seconds(30));
            Sets healthy = full.at(full.run(cluster, stage.seconds(10)).perSecond() / 2);
            double memory = Memory.anonymous("", Stage.alone(cluster, 1)).figure();
            long term = cluster.leader().stat("term");
            Rounds before = new Rounds();
            Rounds coming = new Rounds();
            Rounds beside = new Rounds();
            double most = memory;
            for (int i = 0; i < ROUNDS; i++) {
                before.add(healthy.run(cluster, stage.seconds(10)).latency().p99());
                try (Audience crowd = new Audience(cluster.address())) {
                    crowd.connect(silent / 2);
                    crowd.connect(silent - silent / 2, "*2\r\n$3\r\nGET\r\n$1000\r\nabc");
                    crowd.ask(deaf, QUESTIONS, LENGTH);
                    coming.add(healthy.run(cluster, stage.seconds(10)).latency().p99());
                    beside.add(healthy.run(cluster, stage.seconds(10)).latency().p99());
                    most = Math.max(
                            most, Memory.anonymous("", Stage.alone(cluster, 1)).figure());
                }
            }
            String them = "%,d clients that stall and %,d that never read".formatted(silent, deaf);
            findings.accept(Finding.of("p99 of a SET beside " + them, beside.median(), "µs")
                    .beside(before.median())
                    .atMost(2));
            findings.accept(Finding.of("p99 of a SET just after these clients connect", coming.median(), "µs")
                    .beside(before.median()));
            findings.accept(
                    Finding.of("elections meanwhile", (double) (cluster.leader().stat("term") - term), "")
                            .atMost(0));
            // Partly received commands, commands in progress, proposals and replies may each use one memory budget.
            findings.accept(Finding.of("extra anonymous memory of the largest node", most - memory, "MB")
                    .atMost(4 * BUDGET_MB));
        }
    }
}
