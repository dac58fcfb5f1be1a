package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.RedisServer;
import dev.huck.bench.cluster.Server;
import dev.huck.bench.scenarios.stage.Rounds;
import dev.huck.bench.scenarios.stage.Stage;
import dev.huck.bench.scenarios.stage.Tools;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs the default tests of {@code redis-benchmark} with pipelines of 16, alternating between three Huck nodes and
 * redis-server.
 */
final class RedisBenchmark implements Scenario {
    private static final int ROUNDS = 3;
    private static final String SHORT_REPLIES =
            "ping,set,get,incr,lpush,rpush,lpop,rpop,sadd,hset,spop,zadd,zpopmin,mset";

    @Override
    public String name() {
        return "commands";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        try (RedisServer redis = stage.redis();
                HuckCluster huck = stage.cluster(3)) {
            for (int i = 0; i < (stage.isQuick() ? 1 : 2); i++) {
                round(stage, huck, new LinkedHashMap<>()); // Warms up the JIT compiler.
            }
            Map<String, Rounds> ofHuck = new LinkedHashMap<>();
            Map<String, Rounds> ofRedis = new LinkedHashMap<>();
            for (int i = 0; i < ROUNDS; i++) {
                round(stage, redis, ofRedis);
                round(stage, huck, ofHuck);
            }
            Rounds ratios = new Rounds();
            ofRedis.forEach((test, baseline) -> {
                double rate = ofHuck.getOrDefault(test, new Rounds()).median();
                findings.accept(
                        Finding.of(test, rate, "/s").beside(baseline.median()).atLeast(0.5));
                ratios.add(rate / baseline.median());
            });
            findings.accept(Finding.of("the median of these ratios", ratios.median(), "×")
                    .atLeast(0.7));
        }
    }

    private static void round(Stage stage, Server server, Map<String, Rounds> rates) throws IOException {
        Tools.redis("redis-cli", server, null, "flushall");
        run(server, SHORT_REPLIES, (long) stage.seconds(200_000), rates);
        run(server, "lrange", (long) stage.seconds(10_000), rates);
    }

    private static void run(Server server, String tests, long requests, Map<String, Rounds> rates) throws IOException {
        String printed =
                Tools.redis("redis-benchmark", server, null, "--csv", "-P", "16", "-n", "" + requests, "-t", tests);
        for (String line : printed.split("\n")) {
            String[] cells = line.replace("\"", "").split(",");
            // The LPUSH that prepares LRANGE is too short to be measured.
            if (cells.length > 1 && cells[1].matches("[0-9.]+") && !cells[0].contains("needed")) {
                rates.computeIfAbsent(cells[0].split(" ")[0], test -> new Rounds())
                        .add(Double.parseDouble(cells[1]));
            }
        }
    }
}
