package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.HuckNode;
import dev.huck.bench.load.LoadResult;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/** Measures SETs of large values with and without {@code --compression}. */
final class Compression implements Scenario {
    private static final Sets LONG = Sets.BASE.through(50, 1).of(64 << 10).over(1_000);

    private record Outcome(LoadResult load, double logged, double sent) {}

    @Override
    public String name() {
        return "compression";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        Outcome plain = run(stage);
        Outcome compressed = run(stage, "--compression");
        findings.accept(Finding.of("values of 64 KiB that shrink to 0.6", compressed.load.perSecond(), "SET/s")
                .beside(plain.load.perSecond()));
        findings.accept(Finding.of("CPU time per SET", compressed.load.usage().serverMicros(), "µs")
                .beside(plain.load.usage().serverMicros()));
        findings.accept(Finding.of("written to the leader's log per SET", compressed.logged, "KiB")
                .beside(plain.logged));
        findings.accept(Finding.of("sent to the followers per SET", compressed.sent, "KiB")
                .beside(plain.sent));
    }

    private static Outcome run(Stage stage, String... options) throws IOException {
        try (HuckCluster cluster = stage.cluster(3, options)) {
            HuckNode leader = cluster.leader();
            LONG.fill(cluster);
            long sets = leader.stat("commands_applied");
            double logged = leader.stat("log_bytes_written") / 1024.0 / sets;
            double sent = leader.stat("peer_bytes_sent") / 1024.0 / sets;
            LONG.settle(cluster, stage.seconds(20));
            return new Outcome(LONG.run(cluster, stage.seconds(20)), logged, sent);
        }
    }
}
