package dev.huck.bench.compare;

import java.util.List;

/**
 * The figures of a load during a short time.
 *
 * @param rate operations per second
 * @param cpuMicros the CPU time of all servers for one operation
 * @param p50Micros the median latency
 * @param p99Micros the 99th percentile of the latency
 */
public record LoadSlice(double seconds, double rate, double cpuMicros, double p50Micros, double p99Micros) {
    /** Joins slices. The rate and the CPU time are those of all operations, and the latencies are the slices' medians. */
    public static LoadSlice join(List<LoadSlice> slices) {
        double seconds = 0;
        double operations = 0;
        double cpuMicros = 0;
        for (LoadSlice slice : slices) {
            seconds += slice.seconds;
            operations += slice.rate * slice.seconds;
            cpuMicros += slice.cpuMicros * slice.rate * slice.seconds;
        }
        return new LoadSlice(
                seconds,
                operations / seconds,
                cpuMicros / operations,
                MedianRatio.median(
                        slices.stream().mapToDouble(LoadSlice::p50Micros).toArray()),
                MedianRatio.median(
                        slices.stream().mapToDouble(LoadSlice::p99Micros).toArray()));
    }
}
