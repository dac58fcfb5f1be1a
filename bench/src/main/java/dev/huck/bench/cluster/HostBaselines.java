package dev.huck.bench.cluster;

import dev.huck.bench.baseline.LoopbackPingBaseline;
import dev.huck.bench.baseline.OperationTimings;
import dev.huck.bench.baseline.SyncedFileBaseline;
import dev.huck.bench.report.PerformanceMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Measures the minimum cost of a synced disk write and of a loopback round trip on this host. */
public final class HostBaselines {
    private static final long NANOS = 500_000_000;
    private static final int BYTES = 100;
    private static final int NODES = 3;
    private static final String ROUND_TRIP = "PING over loopback";
    private static final String APPENDS_AT_ONCE = "the same on three files at once, each";

    private final Map<String, List<OperationTimings>> measured = new LinkedHashMap<>();

    /** Takes one more measurement of each baseline. */
    public void measure(Path folder) throws IOException {
        add(ROUND_TRIP, List.of(ping()));
        add("100 B appended to a file and synced", files(folder, 1));
        add(APPENDS_AT_ONCE, files(folder, NODES));
    }

    private void add(String name, List<OperationTimings> series) {
        measured.computeIfAbsent(name, any -> new ArrayList<>()).addAll(series);
    }

    private static OperationTimings ping() throws IOException {
        try (LoopbackPingBaseline trip = new LoopbackPingBaseline()) {
            return OperationTimings.measure(NANOS, 1, trip::ping);
        }
    }

    private static List<OperationTimings> files(Path folder, int count) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            List<Future<OperationTimings>> running = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                Path path = folder.resolve(count + "-" + i);
                running.add(threads.submit(() -> {
                    try (SyncedFileBaseline file = new SyncedFileBaseline(path, BYTES)) {
                        return OperationTimings.measure(NANOS, 1, file::append);
                    }
                }));
            }
            List<OperationTimings> series = new ArrayList<>();
            for (Future<OperationTimings> one : running) {
                series.add(one.get());
            }
            return series;
        } catch (ExecutionException e) {
            throw new IOException("can't measure the disk", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the median timings of each baseline, by name. */
    Map<String, OperationTimings> medians() {
        Map<String, OperationTimings> medians = new LinkedHashMap<>();
        measured.forEach((name, series) -> medians.put(
                name,
                new OperationTimings(
                        PerformanceMetrics.median(series, OperationTimings::perSecond),
                        PerformanceMetrics.median(series, OperationTimings::p50),
                        PerformanceMetrics.median(series, OperationTimings::p99))));
        return medians;
    }
}
