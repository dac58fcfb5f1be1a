package dev.huck.bench.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class RegressionCheckCommandTest {
    @TempDir
    private Path folder;

    private Path baseline;

    @BeforeEach
    void keepABaseline() throws IOException {
        baseline = folder.resolve("baseline.json");
        new PerformanceRegressionBaseline(0.2, Map.of(), Map.of()).write(baseline);
        assertEquals(0, check(FakeBenchmarkResults.of(50, 8), "--accept"));
    }

    @Test
    void checkPassesWhenResultsAreBetterOrWithinTolerance() throws IOException {
        assertEquals(0, check(FakeBenchmarkResults.of(50, 8)));
        assertEquals(0, check(FakeBenchmarkResults.of(41, 9.5)));
        assertEquals(0, check(FakeBenchmarkResults.of(500, 1)));
    }

    @Test
    void checkFailsOnLowerThroughputOrHigherCpuTime() throws IOException {
        assertEquals(1, check(FakeBenchmarkResults.of(39, 8)));
        assertEquals(1, check(FakeBenchmarkResults.of(50, 9.7)));
    }

    @Test
    void checkFailsWhenABaselineCaseCouldNotBeMeasured() throws IOException {
        BenchmarkCase other = BenchmarkCase.BASE.with(50, 1);
        BenchmarkRoundCollector both = new BenchmarkRoundCollector();
        for (BenchmarkCase cell : new BenchmarkCase[] {BenchmarkCase.BASE, other}) {
            both.add(1, cell.onRedis(), FakeBenchmarkResults.figures(100, 2));
            both.add(1, cell, FakeBenchmarkResults.figures(50, 8));
        }
        assertEquals(0, check(FakeBenchmarkResults.of(both), "--accept"));
        assertEquals(0, check(FakeBenchmarkResults.of(50, 8)), "a run that did not try to measure it");

        BenchmarkRoundCollector failed = new BenchmarkRoundCollector();
        failed.add(1, BenchmarkCase.BASE.onRedis(), FakeBenchmarkResults.figures(100, 2));
        failed.add(1, BenchmarkCase.BASE, FakeBenchmarkResults.figures(50, 8));
        failed.addFailure(other, "no leader");
        assertEquals(1, check(FakeBenchmarkResults.of(failed)));
    }

    @Test
    void checkFailsWhenABaselineCaseHasNoRedisMeasurement() throws IOException {
        BenchmarkCase other = BenchmarkCase.BASE.with(50, 1);
        BenchmarkRoundCollector both = new BenchmarkRoundCollector();
        BenchmarkRoundCollector alone = new BenchmarkRoundCollector();
        for (BenchmarkRoundCollector tally : new BenchmarkRoundCollector[] {both, alone}) {
            tally.add(1, BenchmarkCase.BASE.onRedis(), FakeBenchmarkResults.figures(100, 2));
            tally.add(1, BenchmarkCase.BASE, FakeBenchmarkResults.figures(50, 8));
            tally.add(1, other, FakeBenchmarkResults.figures(50, 8));
        }
        both.add(1, other.onRedis(), FakeBenchmarkResults.figures(100, 2));
        assertEquals(0, check(FakeBenchmarkResults.of(both), "--accept"));
        assertEquals(1, check(FakeBenchmarkResults.of(alone)));
    }

    @Test
    void checkFailsWhenResultsAndBaselineHaveNoCaseInCommon() throws IOException {
        assertEquals(1, check(FakeBenchmarkResults.of(new BenchmarkRoundCollector())));
    }

    private int check(BenchmarkResults results, String... more) throws IOException {
        Path file = folder.resolve("results.json");
        results.write(file);
        CommandLine line = new CommandLine(new RegressionCheckCommand());
        line.setExecutionExceptionHandler((failure, command, parsed) -> 1);
        List<String> arguments = new ArrayList<>(List.of(more));
        arguments.addAll(List.of("--baseline", baseline.toString(), file.toString()));
        return line.execute(arguments.toArray(String[]::new));
    }
}
