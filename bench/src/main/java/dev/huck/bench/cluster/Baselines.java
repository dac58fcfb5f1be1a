package dev.huck.bench.cluster;

import dev.huck.bench.baseline.RawFile;
import dev.huck.bench.baseline.RoundTrip;
import dev.huck.bench.baseline.Series;
import dev.huck.bench.report.Figures;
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
public final class Baselines {
    private static final long NANOS = 500_000_000;
    private static final int BYTES = 100;
    private static final int NODES = 3;
    private static final String ROUND_TRIP = "PING over loopback";
    private static final String APPENDS_AT_ONCE = "the same on three files at once, each";

    private final Map<String, List<Series>> measured = new LinkedHashMap<>();

    /** Takes one more measurement of each baseline. */
    public void measure(Path folder) throws IOException {
        add(ROUND_TRIP, List.of(ping()));
        add("100 B appended to a file and synced", files(folder, 1));
        add(APPENDS_AT_ONCE, files(folder, NODES));
    }

    private void add(String name, List<Series> series) {
        measured.computeIfAbsent(name, any -> new ArrayList<>()).addAll(series);
    }

    private static Series ping() throws IOException {
        try (RoundTrip trip = new RoundTrip()) {
            return Series.measure(NANOS, 1, trip::once);
        }
    }

    private static List<Series> files(Path folder, int count) throws IOException {
        ExecutorService threads = Executors.newFixedThreadPool(count);
        try {
            List<Future<Series>> running = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                Path path = folder.resolve(count + "-" + i);
                running.add(threads.submit(() -> {
                    try (RawFile file = new RawFile(path, BYTES)) {
                        return Series.measure(NANOS, 1, file::append);
                    }
                }));
            }
            List<Series> series = new ArrayList<>();
            for (Future<Series> one : running) {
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

    /**
     * Returns the target latency of a SET on three nodes that share a disk, in microseconds: two synced appends, each
     * concurrent with the other nodes' appends, and two round trips.
     */
    public double twoAppendsAndRoundTrips() {
        return 2 * p50(APPENDS_AT_ONCE) + 2 * p50(ROUND_TRIP);
    }

    private double p50(String name) {
        return Figures.median(measured.getOrDefault(name, List.of()), Series::p50);
    }

    /** Returns the median timings of each baseline, by name. */
    Map<String, Series> medians() {
        Map<String, Series> medians = new LinkedHashMap<>();
        measured.forEach((name, series) -> medians.put(
                name,
                new Series(
                        Figures.median(series, Series::perSecond),
                        Figures.median(series, Series::p50),
                        Figures.median(series, Series::p99))));
        return medians;
    }
}
