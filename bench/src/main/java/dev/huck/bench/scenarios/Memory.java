package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.load.ProcessUse;
import dev.huck.bench.load.Usage;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures the memory that three nodes use for a million values. */
final class Memory implements Scenario {
    private static final Sets MILLION = Sets.BASE.over(1_000_000);
    private static final double SECONDS = 60;

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        try (HuckCluster cluster = stage.cluster(3)) {
            MILLION.fill(cluster);
            Usage filled = Stage.alone(cluster, 1);
            findings.accept(anonymous("anonymous memory of the largest node, 1 million values", filled)
                    .atMost(400));
            double mapped = filled.servers().stream()
                    .mapToDouble(use -> use.rssMb() - use.anonymousMb())
                    .max()
                    .orElseThrow();
            findings.accept(Finding.of("its mapped files, which the operating system may evict", mapped, "MB"));
            double seconds = stage.seconds(SECONDS);
            Usage overwritten = MILLION.run(cluster, seconds).usage();
            findings.accept(anonymous("anonymous memory after another %.0f s of SETs".formatted(seconds), overwritten));
        }
    }

    static Finding anonymous(String what, Usage usage) {
        return Finding.of(
                what,
                usage.servers().stream()
                        .mapToDouble(ProcessUse::anonymousMb)
                        .max()
                        .orElseThrow(),
                "MB");
    }
}
