package dev.huck.bench.scenarios.support;

import dev.huck.bench.load.LoadResult;
import dev.huck.bench.report.PerformanceMetrics;
import dev.huck.harness.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs loads in turn, so that a change in the host's speed affects them all. */
public final class AlternatingLoads {
    private AlternatingLoads() {}

    /** A load that can run for any time. */
    @FunctionalInterface
    public interface Load {
        LoadResult run(double seconds) throws IOException;

        /** Runs the load, and again if it fails, as it does when a leader changes. */
        default LoadResult runRetrying(double seconds) throws IOException {
            return Await.retrying("load without errors", () -> run(seconds));
        }
    }

    /** The medians of a load's rounds: operations per second, the CPU time of all servers for one, and the latency. */
    public record Medians(double rate, double cpuMicros, double p99Micros) {}

    /** Returns the medians of each load. */
    public static List<Medians> measure(int rounds, double seconds, List<Load> loads) throws IOException {
        List<List<LoadResult>> results =
                loads.stream().<List<LoadResult>>map(load -> new ArrayList<>()).toList();
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < loads.size(); i++) {
                int next = (round + i) % loads.size();
                results.get(next).add(loads.get(next).runRetrying(seconds));
            }
        }
        return results.stream()
                .map(each -> new Medians(
                        PerformanceMetrics.median(each, LoadResult::perSecond),
                        PerformanceMetrics.median(each, result -> result.usage().serverMicros()),
                        PerformanceMetrics.median(
                                each, result -> result.latency().p99())))
                .toList();
    }
}
