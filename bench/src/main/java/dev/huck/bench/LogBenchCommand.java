package dev.huck.bench;

import dev.huck.bench.baseline.OperationTimings;
import dev.huck.bench.baseline.ScratchFolder;
import dev.huck.bench.baseline.SyncedFileBaseline;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.raft.api.spi.Providers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares log stores with a plain file that is synced after each batch. */
@Command(
        name = "log",
        description = {
            "Measures log stores: appends at each durability level, reads, reopening, and disk space.",
            "The baseline is a plain file on the same disk, appended to and synced after each batch."
        },
        mixinStandardHelpOptions = true,
        version = "huck-bench 0.1")
final class LogBenchCommand implements Callable<Integer> {
    private static final List<Integer> BATCHES = List.of(1, 16, 64, 256);
    private static final List<Integer> SIZES = List.of(100, 1024);

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "where to write, on the disk to be measured (default: ${DEFAULT-VALUE}); removed afterwards")
    private Path directory = Path.of("target", "bench-log");

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "time per series, after a warm-up of a quarter of that (default: ${DEFAULT-VALUE})")
    private double seconds = 1;

    @Option(
            names = "--entries",
            paramLabel = "N",
            description = "length of the log that is read and reopened (default: ${DEFAULT-VALUE})")
    private long entries = 1_000_000;

    @Override
    public Integer call() throws IOException {
        List<LogStoreProvider> durable = Providers.all(LogStoreProvider.class).stream()
                .filter(LogStoreProvider::isDurable)
                .sorted(Comparator.comparing(LogStoreProvider::name))
                .toList();
        if (durable.isEmpty()) {
            System.err.println("huck-bench: there is no durable log store on the module path");
            return 1;
        }
        appends(durable);
        for (LogStoreProvider provider : durable) {
            longLog(provider);
        }
        return 0;
    }

    private void appends(List<LogStoreProvider> providers) throws IOException {
        print("| payload | batch | log | durability | entries/s | p50 µs | p99 µs | of the plain file |%n");
        print("|---|---|---|---|---|---|---|---|%n");
        for (int size : SIZES) {
            for (int batch : BATCHES) {
                OperationTimings raw = plainFile(size, batch);
                row(size, batch, "plain file", "synced", raw, raw);
                for (LogStoreProvider provider : providers) {
                    for (Durability level : List.of(Durability.HIGH, Durability.MEDIUM, Durability.LOW)) {
                        row(size, batch, provider.name(), lower(level), store(provider, level, size, batch), raw);
                    }
                }
            }
        }
    }

    private OperationTimings plainFile(int size, int batch) throws IOException {
        return inEmptyFolder(folder -> {
            try (SyncedFileBaseline file = new SyncedFileBaseline(folder.resolve("file"), size * batch)) {
                return OperationTimings.measure(nanos(), batch, file::append);
            }
        });
    }

    private OperationTimings store(LogStoreProvider provider, Durability level, int size, int batch)
            throws IOException {
        return inEmptyFolder(folder -> {
            try (LogStore store = provider.open(folder, level)) {
                store.sync(); // Creating the log store is not measured.
                return OperationTimings.measure(nanos(), batch, new LogAppendWorkload(store, level, batch, size));
            }
        });
    }

    private long nanos() {
        return (long) (seconds * 1e9);
    }

    /** Measures reads, reopening and disk space of a log with many small entries. */
    private void longLog(LogStoreProvider provider) throws IOException {
        inEmptyFolder(folder -> {
            try (LogStore store = provider.open(folder, Durability.LOW)) {
                store.sync();
            }
            print("%n%s, entries of 100 bytes:%n", provider.name());
            print("- an empty log takes %,d KiB on disk%n", DiskAndHeapUsage.onDisk(folder) / 1024);
            try (LogStore store = provider.open(folder, Durability.LOW)) {
                LogAppendWorkload.fill(store, entries, 100);
            }
            print("- %,d entries take %,d MiB%n", entries, DiskAndHeapUsage.onDisk(folder) >> 20);
            reopen(provider, folder);
            try (LogStore store = provider.open(folder, Durability.LOW)) {
                reads(store);
                store.truncatePrefix(entries - 1_000);
                store.sync();
                boolean more = true;
                while (more) {
                    more = store.shrink();
                }
                store.sync();
            }
            print("- compacted to 1,000 entries: %,d MiB%n", DiskAndHeapUsage.onDisk(folder) >> 20);
            return folder;
        });
    }

    private void reopen(LogStoreProvider provider, Path folder) throws IOException {
        double[] times = new double[5];
        long memory = 0;
        for (int i = 0; i < times.length; i++) {
            long before = DiskAndHeapUsage.usedHeap();
            long from = System.nanoTime();
            try (LogStore store = provider.open(folder, Durability.LOW)) {
                times[i] = (System.nanoTime() - from) / 1e6;
                memory = DiskAndHeapUsage.usedHeap() - before;
                if (store.last().index() != entries) {
                    throw new IOException(provider.name() + " has lost entries: its last one is " + store.last());
                }
            }
        }
        Arrays.sort(times);
        print(
                "- reopened in %.0f ms (median of %d), using %,d KiB of heap%n",
                times[times.length / 2], times.length, Math.max(0, memory / 1024));
    }

    private void reads(LogStore store) throws IOException {
        long from = System.nanoTime();
        long read = store.read(store.base().index() + 1, entry -> true);
        double took = (System.nanoTime() - from) / 1e9;
        print("- sequential read: %,.0f entries/s%n", read / took);
        SplittableRandom random = new SplittableRandom(1);
        OperationTimings single =
                OperationTimings.measure(nanos(), 1, () -> store.read(1 + random.nextLong(entries), entry -> false));
        print("- random read of one entry: p50 %.1f µs, p99 %.1f µs%n", single.p50(), single.p99());
    }

    /** A benchmark that runs in its own empty folder. */
    private interface FolderBenchmark<T> {
        T runIn(Path folder) throws IOException;
    }

    private <T> T inEmptyFolder(FolderBenchmark<T> measured) throws IOException {
        try (ScratchFolder scratch = new ScratchFolder(directory.resolve("run"))) {
            return measured.runIn(scratch.folder());
        }
    }

    private static void row(
            int size, int batch, String log, String level, OperationTimings series, OperationTimings raw) {
        print(
                "| %d B | %d | %s | %s | %,.0f | %.0f | %.0f | %.2f |%n",
                size,
                batch,
                log,
                level,
                series.perSecond(),
                series.p50(),
                series.p99(),
                series.perSecond() / raw.perSecond());
    }

    private static String lower(Durability level) {
        return level.name().toLowerCase(Locale.ROOT);
    }

    @SuppressWarnings("AnnotateFormatMethod")
    private static void print(String format, Object... values) {
        System.out.printf(Locale.ROOT, format, values);
    }
}
