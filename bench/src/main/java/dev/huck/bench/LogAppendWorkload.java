package dev.huck.bench;

import dev.huck.bench.baseline.OperationTimings;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Appends batches to a log, and syncs as often as the engine does at the given durability level. */
final class LogAppendWorkload implements OperationTimings.TimedOperation {
    private static final long MEDIUM_SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * The log is compacted to this many entries, as after a snapshot, so that no measurement ends on a larger log than
     * another.
     */
    private static final long RETAINED_ENTRIES = 200_000;

    private final LogStore store;
    private final Durability durability;
    private final int count;
    private final byte[] payload;
    private long syncedAt = System.nanoTime();

    /**
     * Creates the append operation for one measurement.
     *
     * @param count entries per batch
     * @param bytes size of each entry's payload
     */
    LogAppendWorkload(LogStore store, Durability durability, int count, int bytes) {
        this.store = store;
        this.durability = durability;
        this.count = count;
        this.payload = new byte[bytes];
    }

    @Override
    public void runOnce() throws IOException {
        append();
        if (durability == Durability.HIGH
                || (durability == Durability.MEDIUM && System.nanoTime() - syncedAt > MEDIUM_SYNC_NANOS)) {
            store.sync();
            syncedAt = System.nanoTime();
        }
    }

    private void append() throws IOException {
        store.append(entries(store.last().index(), count, payload));
        long end = store.last().index();
        if (end - store.base().index() > 2 * RETAINED_ENTRIES) {
            store.truncatePrefix(end - RETAINED_ENTRIES);
        }
    }

    /** Appends until the log has this many entries. */
    static void fill(LogStore store, long count, int bytes) throws IOException {
        byte[] payload = new byte[bytes];
        while (store.last().index() < count) {
            long last = store.last().index();
            store.append(entries(last, (int) Math.min(1_000, count - last), payload));
        }
        store.sync();
    }

    private static List<LogEntry> entries(long last, int count, byte[] payload) {
        List<LogEntry> entries = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            entries.add(new LogEntry(last + i, 1, payload));
        }
        return entries;
    }
}
