package dev.huck.bench.scenarios;

import dev.huck.bench.cluster.BenchmarkedHuckCluster;
import dev.huck.bench.cluster.RedisBaselineServer;
import dev.huck.bench.cluster.ServerUnderTest;
import dev.huck.bench.scenarios.support.BenchmarkScenarioContext;
import dev.huck.bench.scenarios.support.ExternalPrograms;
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
final class CollectionMemoryScenario implements BenchmarkScenario {
    /** A prime stride that shuffles the order of the keys. */
    private static final long STEP = 7919;

    @Override
    public String name() {
        return "collections";
    }

    @Override
    public void run(BenchmarkScenarioContext context, Consumer<ScenarioResult> findings) throws IOException {
        measure(
                context,
                "hashes",
                "HSET user:# name user# mail user#@example.com age 42 city Lisbon score #",
                findings);
        measure(context, "lists", "RPUSH list:# first second third fourth #", findings);
        measure(context, "sorted sets", "ZADD top:# 10 first 20 second 30 third 40 fourth # fifth", findings);
    }

    private static void measure(
            BenchmarkScenarioContext context, String what, String command, Consumer<ScenarioResult> findings)
            throws IOException {
        long count = context.isQuick() ? 100_000 : 1_000_000;
        try (RedisBaselineServer redis = context.redis();
                BenchmarkedHuckCluster huck = context.cluster(1, "--snapshot-every", "1000gb")) {
            Path commands = context.folder().resolve("commands");
            try (Writer out = Files.newBufferedWriter(commands)) {
                for (long i = 0; i < count; i++) {
                    out.write(command.replace("#", Long.toString(i * STEP % count)) + "\r\n");
                }
            }
            ExternalPrograms.redis("redis-cli", redis, commands, "--pipe");
            ExternalPrograms.redis("redis-cli", huck, commands, "--pipe");
            String jcmd =
                    Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            ExternalPrograms.run(List.of(jcmd, Long.toString(info(huck, "process_id")), "GC.class_histogram"), null);
            findings.accept(ScenarioResult.of("%,d %s of five".formatted(count, what), megabytes(huck), "MB")
                    .withBaseline(megabytes(redis))
                    .atMost(1.5));
        }
    }

    private static double megabytes(ServerUnderTest server) throws IOException {
        return info(server, "used_memory") / 1048576.0;
    }

    private static long info(ServerUnderTest server, String name) throws IOException {
        return ExternalPrograms.redis("redis-cli", server, null, "info")
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(
                        line -> Long.parseLong(line.substring(name.length() + 1).strip()))
                .findFirst()
                .orElseThrow();
    }
}
