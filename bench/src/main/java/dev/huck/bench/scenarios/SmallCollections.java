package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.HuckCluster;
import dev.huck.bench.cluster.RedisServer;
import dev.huck.bench.cluster.Server;
import dev.huck.bench.scenarios.stage.Stage;
import dev.huck.bench.scenarios.stage.Tools;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the memory for a million small hashes, lists and sorted sets: a node's heap after garbage collection,
 * compared with the memory that Redis has allocated.
 */
final class SmallCollections implements Scenario {
    /** A prime stride that shuffles the order of the keys. */
    private static final long STEP = 7919;

    @Override
    public String name() {
        return "collections";
    }

    @Override
    public void play(Stage stage, Consumer<Finding> findings) throws IOException {
        measure(stage, "hashes", "HSET user:# name user# mail user#@example.com age 42 city Lisbon score #", findings);
        measure(stage, "lists", "RPUSH list:# first second third fourth #", findings);
        measure(stage, "sorted sets", "ZADD top:# 10 first 20 second 30 third 40 fourth # fifth", findings);
    }

    private static void measure(Stage stage, String what, String command, Consumer<Finding> findings)
            throws IOException {
        long count = stage.isQuick() ? 100_000 : 1_000_000;
        try (RedisServer redis = stage.redis();
                HuckCluster huck = stage.cluster(1, "--snapshot-every", "1000gb")) {
            Path commands = stage.folder().resolve("commands");
            try (Writer out = Files.newBufferedWriter(commands)) {
                for (long i = 0; i < count; i++) {
                    out.write(command.replace("#", Long.toString(i * STEP % count)) + "\r\n");
                }
            }
            Tools.redis("redis-cli", redis, commands, "--pipe");
            Tools.redis("redis-cli", huck, commands, "--pipe");
            String jcmd =
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            Tools.run(List.of(jcmd, Long.toString(info(huck, "process_id")), "GC.run"), null);
            findings.accept(Finding.of("%,d %s of five".formatted(count, what), megabytes(huck), "MB")
                    .beside(megabytes(redis))
                    .atMost(1.5));
        }
    }

    private static double megabytes(Server server) throws IOException {
        return info(server, "used_memory") / 1048576.0;
    }

    private static long info(Server server, String name) throws IOException {
        return Tools.redis("redis-cli", server, null, "info")
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(
                        line -> Long.parseLong(line.substring(name.length() + 1).strip()))
                .findFirst()
                .orElseThrow();
    }
}
