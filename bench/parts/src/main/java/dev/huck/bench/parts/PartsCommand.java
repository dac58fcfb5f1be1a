package dev.huck.bench.parts;

import dev.huck.bench.cluster.BenchmarkHost;
import dev.huck.bench.report.ProjectPaths;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.profile.LinuxPerfNormProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.format.ResultFormatFactory;
import org.openjdk.jmh.results.format.ResultFormatType;
import org.openjdk.jmh.runner.BenchmarkList;
import org.openjdk.jmh.runner.BenchmarkListEntry;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.format.OutputFormat;
import org.openjdk.jmh.runner.format.OutputFormatFactory;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs the JMH benchmarks for {@code huck-bench parts}. It is a separate program because it must run on the class path.
 */
@Command(
        name = "huck-bench parts",
        description = {
            "Measures each component of the engine, the transport and the clone in a separate JVM: about 4 minutes.",
            "",
            "Reports the time and the allocated memory per command in each component. Writes target/bench/COMMIT/parts.json,"
                    + " and JMH's full output to parts.log in the same folder."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
public final class PartsCommand implements Callable<Integer> {
    private static final OutputFormat SILENT = OutputFormatFactory.createFormatInstance(System.err, VerboseMode.SILENT);

    @Parameters(
            arity = "0..1",
            paramLabel = "PATTERN",
            description =
                    "run only benchmarks whose names contain this regular expression, such as Log or 'Apply.set|Apply.get'")
    private Pattern pattern = Pattern.compile("");

    @Option(names = "--full", description = "run each benchmark longer, and in three JVMs: about 25 minutes")
    private boolean full;

    /**
     * Runs the selected benchmarks and exits.
     *
     * @param arguments see {@code --help}
     */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PartsCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        List<String> benchmarks = BenchmarkList.defaultList().getAll(SILENT, List.of()).stream()
                .map(BenchmarkListEntry::getUsername)
                .filter(benchmark -> pattern.matcher(shortened(benchmark)).find())
                .sorted()
                .toList();
        if (benchmarks.isEmpty()) {
            System.err.println("huck-bench: no benchmark's name matches " + pattern);
            return 1;
        }
        Path folder = ProjectPaths.RESULTS.resolve(BenchmarkHost.commit(ProjectPaths.FOLDER));
        Files.createDirectories(folder);
        Path json = folder.resolve("parts.json");
        Path text = folder.resolve("parts.log");
        List<RunResult> results = new ArrayList<>();
        boolean hasCounters = hasCpuCounters();
        if (!hasCounters) {
            System.out.println("SKIPPED processor counters: no 'perf' that could read them");
        }
        try (PrintStream log = new PrintStream(Files.newOutputStream(text), true, StandardCharsets.UTF_8)) {
            OutputFormat format = OutputFormatFactory.createFormatInstance(log, VerboseMode.NORMAL);
            System.out.printf("| %-34s | ns | ± | bytes |%n|---|---|---|---|%n", "a command in");
            for (String benchmark : benchmarks) {
                for (RunResult result : new Runner(options(benchmark, hasCounters), format).run()) {
                    results.add(result);
                    print(result);
                }
            }
        } catch (RunnerException e) {
            System.err.println("huck-bench: " + e.getMessage() + "; see " + text);
            return 1;
        }
        try (PrintStream out = new PrintStream(Files.newOutputStream(json), false, StandardCharsets.UTF_8)) {
            ResultFormatFactory.getInstance(ResultFormatType.JSON, out).writeOut(results);
        }
        System.out.println("written to " + json);
        return 0;
    }

    /**
     * Whether {@code perf} can read hardware counters such as cycles and cache misses; most virtual machines have none.
     */
    private static boolean hasCpuCounters() {
        return BenchmarkHost.firstOutputLine("perf", "stat", "--log-fd", "1", "-x", ",", "-e", "cycles", "true")
                .matches("\\d+,.*");
    }

    private Options options(String benchmark, boolean hasCounters) throws IOException {
        ChainedOptionsBuilder options = new OptionsBuilder()
                .include("^" + Pattern.quote(benchmark) + "$")
                .mode(Mode.AverageTime)
                .timeUnit(TimeUnit.NANOSECONDS)
                .addProfiler(GCProfiler.class)
                .shouldFailOnError(true)
                .forks(full ? 3 : 1)
                .warmupIterations(3)
                .warmupTime(TimeValue.seconds(full ? 2 : 1))
                .measurementIterations(8)
                .measurementTime(TimeValue.milliseconds(full ? 2_000 : 500))
                .jvmArgsAppend(ForkedJvmFlags.all());
        return (hasCounters ? options.addProfiler(LinuxPerfNormProfiler.class) : options).build();
    }

    private static void print(RunResult result) {
        Result<?> time = result.getPrimaryResult();
        Result<?> allocated = result.getSecondaryResults().get("gc.alloc.rate.norm");
        System.out.printf(
                Locale.ROOT,
                "| %-34s | %,.1f | %,.1f | %,.1f |%n",
                name(result.getParams()),
                time.getScore(),
                time.getScoreError(),
                allocated == null ? Double.NaN : allocated.getScore());
    }

    /** Returns the benchmark's short name with its parameters, such as {@code LogAppend.append lmdb HIGH}. */
    private static String name(BenchmarkParams benchmark) {
        StringBuilder name = new StringBuilder(shortened(benchmark.getBenchmark()));
        for (String key : benchmark.getParamsKeys()) {
            name.append(' ').append(benchmark.getParam(key));
        }
        return name.toString();
    }

    private static String shortened(String benchmark) {
        return benchmark.replaceFirst("^.*\\.(\\w+)Benchmark\\.", "$1.");
    }
}
