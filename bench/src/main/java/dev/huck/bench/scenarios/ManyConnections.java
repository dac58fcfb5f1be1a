package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.Machine;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Skipped;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/** Compares the CPU time per SET with 50 and with 5,000 connections, at the same request rate. */
final class ManyConnections implements Scenario {
    private static final int ROUNDS = 5;
    private static final int FEW = 50;
    private static final int MANY = 5_000;
    /** File descriptors needed in addition to the connections: libraries, logs and the JVM's own files. */
    private static final int OTHER_FILES = 500;

    @Override
    public String name() {
        return "connections";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        if (Machine.openFiles() < MANY + OTHER_FILES) {
            throw new Skipped("a process may only have " + Machine.openFiles() + " open files: run ulimit -n "
                    + (MANY + OTHER_FILES) + " first");
        }
        Rounds costOfFew = new Rounds();
        Rounds costOfMany = new Rounds();
        try (HuckCluster cluster = stage.cluster(3)) {
            Sets full = Sets.BASE.through(FEW, 1);
            full.settle(cluster, stage.seconds(30));
            // The rate is fixed, because at full load more connections produce larger batches, which are cheaper per
            // SET.
            Sets few = full.at(full.run(cluster, stage.seconds(20)).perSecond() / 2);
            Sets many = few.through(MANY, 1);
            for (int i = 0; i < ROUNDS; i++) {
                costOfFew.add(few.micros(cluster, stage.seconds(10)));
                costOfMany.add(many.micros(cluster, stage.seconds(10)));
            }
        }
        findings.accept(Finding.of(
                        "CPU time per SET, %,d connections compared with %d".formatted(MANY, FEW),
                        costOfMany.median(),
                        "µs")
                .beside(costOfFew.median())
                .atMost(1.5));
    }
}
