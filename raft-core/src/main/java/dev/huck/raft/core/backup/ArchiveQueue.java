package dev.huck.raft.core.backup;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.model.entry.OutcomeRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The committed entries that have yet to be archived. Adding never waits: beyond the limit, the oldest entries are
 * dropped, which leaves a gap in the archive. Thread-safe.
 */
final class ArchiveQueue {
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final long maxBytes;
    private final AtomicLong totalBytes;
    private final Deque<LogEntry> entries = new ArrayDeque<>();
    private final List<OutcomeRecord> outcomes = new ArrayList<>();
    private long outcomeBytes;
    private long bytes;
    private long lastIndex;
    private long oldestAddedAt;

    ArchiveQueue(long maxBytes) {
        this(maxBytes, new AtomicLong());
    }

    private ArchiveQueue(long maxBytes, AtomicLong totalBytes) {
        this.maxBytes = maxBytes;
        this.totalBytes = totalBytes;
    }

    /** Returns an empty queue for another group, which shares the limit with this queue. */
    ArchiveQueue newSibling() {
        return new ArchiveQueue(maxBytes, totalBytes);
    }

    /** Adds entries, except those that are repeated for a rebuild of the state machine. */
    synchronized void add(List<LogEntry> committed) {
        if (entries.isEmpty()) {
            oldestAddedAt = System.nanoTime();
        }
        long before = bytes;
        for (LogEntry entry : committed) {
            if (entry.index() > lastIndex) {
                lastIndex = entry.index();
                entries.add(entry);
                bytes += size(entry);
            }
        }
        totalBytes.addAndGet(bytes - before);
        while (totalBytes.get() > maxBytes && entries.size() > 1) {
            long dropped = size(entries.remove());
            bytes -= dropped;
            totalBytes.addAndGet(-dropped);
        }
    }

    /** Adds outcomes, unless many are waiting: a restore does not check the entries whose outcomes are missing. */
    synchronized void addOutcomes(List<OutcomeRecord> records) {
        if (outcomeBytes < maxBytes / 16) {
            outcomes.addAll(records);
            records.forEach(record -> outcomeBytes += record.encodedLength() + (long) ENTRY_OVERHEAD_BYTES);
        }
    }

    synchronized List<OutcomeRecord> drainOutcomes() {
        List<OutcomeRecord> all = List.copyOf(outcomes);
        outcomes.clear();
        outcomeBytes = 0;
        return all;
    }

    private static long size(LogEntry entry) {
        return entry.payload().length + (long) ENTRY_OVERHEAD_BYTES;
    }

    /** Whether the entries should be written before the usual delay has passed. */
    boolean isFilling() {
        return totalBytes.get() > maxBytes / 8;
    }

    /** Returns for how long the oldest entry has waited; 0 if there is none. */
    synchronized long waitedNanos() {
        return entries.isEmpty() ? 0 : System.nanoTime() - oldestAddedAt;
    }

    synchronized List<LogEntry> drain() {
        List<LogEntry> all = new ArrayList<>(entries);
        entries.clear();
        totalBytes.addAndGet(-bytes);
        bytes = 0;
        return all;
    }
}
