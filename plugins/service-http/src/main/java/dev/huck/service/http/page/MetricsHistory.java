package dev.huck.service.http.page;

import dev.huck.raft.api.Metric;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The last hour of the metrics that the status page draws. The history is in memory only. Thread-safe. */
final class MetricsHistory {
    static final int INTERVAL_SECONDS = 10;
    static final int MAX_POINTS = 3600 / INTERVAL_SECONDS + 1;

    private final Deque<Point> points = new ArrayDeque<>();

    /**
     * The metrics at one moment. Counters are totals, from which the page computes rates.
     *
     * @param nanoTime the moment, by {@link System#nanoTime}
     * @param commands the commands that the node has answered
     * @param commandSeconds the sum of the latencies of those commands
     * @param heapBytes the heap in use
     * @param diskBytes the size of the node's directory
     */
    record Point(long nanoTime, long commands, double commandSeconds, long heapBytes, long diskBytes) {}

    synchronized void add(long nanoTime, List<Metric> metrics) {
        List<Metric.Sample> commands = samples(metrics, "huck_command_duration_seconds");
        if (points.size() == MAX_POINTS) {
            points.removeFirst();
        }
        points.addLast(new Point(
                nanoTime,
                commands.stream().mapToLong(Metric.Sample::count).sum(),
                commands.stream().mapToDouble(Metric.Sample::value).sum(),
                gauge(metrics, "huck_heap_used_bytes"),
                gauge(metrics, "huck_disk_used_bytes")));
    }

    synchronized List<Point> points() {
        return List.copyOf(points);
    }

    static List<Metric.Sample> samples(List<Metric> metrics, String name) {
        return metrics.stream()
                .filter(metric -> metric.name().equals(name))
                .flatMap(metric -> metric.samples().stream())
                .toList();
    }

    static long gauge(List<Metric> metrics, String name) {
        return samples(metrics, name).stream()
                .mapToLong(sample -> (long) sample.value())
                .sum();
    }
}
