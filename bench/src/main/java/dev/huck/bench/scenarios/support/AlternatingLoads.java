package dev.huck.bench.scenarios.support;

import dev.huck.bench.load.LoadResult;
import dev.huck.harness.Await;
import java.io.IOException;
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

    /** Returns the median rate of each load. */
    public static List<Double> medianRates(int rounds, double seconds, List<Load> loads) throws IOException {
        List<RepeatedMeasurements> rates =
                loads.stream().map(load -> new RepeatedMeasurements()).toList();
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < loads.size(); i++) {
                int next = (round + i) % loads.size();
                rates.get(next).add(loads.get(next).runRetrying(seconds).perSecond());
            }
        }
        return rates.stream().map(RepeatedMeasurements::median).toList();
    }
}
