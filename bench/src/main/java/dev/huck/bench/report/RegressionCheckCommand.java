package dev.huck.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code huck-bench check}, which compares benchmark results with the saved baseline to detect regressions.
 */
@Command(
        name = "check",
        description = {
            "Compares the results of \"cluster\" with a baseline that is saved in the repository.",
            "",
            "Throughput differs between machines, so it compares the ratios to the redis-server of the same run: throughput"
                    + " and CPU time per operation. The exit code is 1 if one is worse by more than the tolerance in the"
                    + " baseline file. Compare only runs of the same kind, because longer runs do better."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
public final class RegressionCheckCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "results.json",
            description = "results to check (default: the newest below target/bench)")
    private @Nullable Path file;

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "the baseline (default: bench/baseline.json of this project)")
    private Path baseline = ProjectPaths.FOLDER.resolve(Path.of("bench", "baseline.json"));

    @Option(names = "--accept", description = "make these results the new baseline, better or worse")
    private boolean accept;

    @Override
    public Integer call() throws IOException {
        Path measured = file == null ? newest() : file;
        BenchmarkResults results = BenchmarkResults.read(measured);
        PerformanceRegressionBaseline saved = PerformanceRegressionBaseline.read(baseline);
        if (accept) {
            saved.withRatiosOf(results).write(baseline);
            System.out.println(baseline + " now has the ratios of " + measured);
            return 0;
        }
        List<String> worse = saved.findRegressions(results);
        System.out.println("this run:     " + summary(results.about()));
        System.out.println("the baseline: " + summary(saved.about()));
        worse.forEach(line -> System.out.println("WORSE " + line));
        if (worse.isEmpty()) {
            System.out.printf("nothing is worse by more than %.0f %%%n", 100 * saved.tolerance());
        }
        return worse.isEmpty() ? 0 : 1;
    }

    private static String summary(Map<String, String> about) {
        return String.join(", ", about.getOrDefault("commit", "?"), about.getOrDefault("run", "?"));
    }

    private static Path newest() throws IOException {
        Path runs = ProjectPaths.RESULTS;
        if (Files.isDirectory(runs)) {
            try (Stream<Path> folders = Files.list(runs)) {
                return folders.map(folder -> folder.resolve("results.json"))
                        .filter(Files::exists)
                        .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                        .orElseThrow(() -> new IOException("no results below " + runs));
            }
        }
        throw new IOException("no results below " + runs + ": run huck-bench cluster first");
    }
}
