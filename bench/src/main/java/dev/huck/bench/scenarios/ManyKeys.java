package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.Machine;
import dev.huck.bench.cluster.RedisServer;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Sets;
import dev.huck.bench.scenarios.stage.Skipped;
import dev.huck.bench.scenarios.stage.Stage;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Measures how much more CPU time a SET takes with ten million keys than with a thousand, on Huck and on redis-server.
 */
final class ManyKeys implements Scenario {
    private static final int ROUNDS = 5;
    private static final Sets FEW = Sets.BASE.over(1_000);
    private static final long MANY = 10_000_000;
    /** The memory per key that three nodes and a redis-server need together. */
    private static final long BYTES_A_KEY = 2_000;

    @Override
    public String name() {
        return "keys";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        Sets many = Sets.BASE.over(stage.isQuick() ? MANY / 10 : MANY);
        long megabytes = many.keys() * BYTES_A_KEY / (1 << 20);
        if (Machine.availableMb() < megabytes) {
            throw new Skipped("%,d keys on three nodes and a redis-server need %,d MB of memory, but only %,d are free"
                    .formatted(many.keys(), megabytes, Machine.availableMb()));
        }
        try (RedisServer redis = stage.redis();
                HuckCluster huck = stage.largeCluster()) {
            // The warm-up is longer than in other scenarios, because a JVM that is still getting faster would hide the
            // cost of more keys.
            FEW.settle(huck, stage.seconds(90));
            Costs few = Costs.measure(stage, FEW, huck, redis);
            many.fill(redis);
            many.fill(huck);
            many.settle(huck, stage.seconds(30));
            Costs more = Costs.measure(stage, many, huck, redis);

            findings.accept(Finding.of(
                            "CPU time per SET with %,d keys, relative to %,d keys, compared with redis-server"
                                    .formatted(many.keys(), FEW.keys()),
                            more.huck() / few.huck(),
                            "×")
                    .beside(more.redis() / few.redis())
                    .atMost(1.2));
            findings.accept(Finding.of("CPU time per SET", more.huck(), "µs").beside(more.redis()));
        }
    }

    /** The median CPU time per SET on Huck and on redis-server, in microseconds. */
    private record Costs(double huck, double redis) {
        static Costs measure(Stage stage, Sets sets, HuckCluster huck, RedisServer redis) throws IOException {
            Rounds ofHuck = new Rounds();
            Rounds ofRedis = new Rounds();
            for (int i = 0; i < ROUNDS; i++) {
                ofRedis.add(sets.micros(redis, stage.seconds(10)));
                ofHuck.add(sets.micros(huck, stage.seconds(10)));
            }
            return new Costs(ofHuck.median(), ofRedis.median());
        }
    }
}
