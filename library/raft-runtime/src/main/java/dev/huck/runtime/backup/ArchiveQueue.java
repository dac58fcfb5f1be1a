package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.OutcomeRecord;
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
    private static final long MIN_TAKEN_BYTES = 1 << 20;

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
        for (OutcomeRecord record : records) {
            if (outcomeBytes < maxBytes / 16 || record.equals(OutcomeRecord.DISCARD_ALL)) {
                addOutcome(record);
            }
        }
    }

    private void addOutcome(OutcomeRecord record) {
        OutcomeRecord previous = outcomes.isEmpty() ? null : outcomes.get(outcomes.size() - 1);
        OutcomeRecord joined = previous == null ? null : previous.joinedWith(record);
        if (previous == null || joined == null) {
            outcomes.add(record);
            outcomeBytes += record.encodedLength() + (long) ENTRY_OVERHEAD_BYTES;
        } else {
            outcomes.set(outcomes.size() - 1, joined);
            outcomeBytes += joined.encodedLength() - previous.encodedLength();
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

    /** Returns the index of the newest entry that was added. */
    synchronized long lastIndex() {
        return lastIndex;
    }

    /**
     * Removes and returns the oldest entries, but only a small part of the limit. The limit does not count them any more, and
     * each group keeps them for as long as the folder fails.
     */
    synchronized List<LogEntry> take() {
        return take(Math.max(MIN_TAKEN_BYTES, maxBytes / 16));
    }

    synchronized void clear() {
        take(Long.MAX_VALUE);
    }

    private List<LogEntry> take(long wantedBytes) {
        List<LogEntry> taken = new ArrayList<>();
        long takenBytes = 0;
        while (!entries.isEmpty() && takenBytes < wantedBytes) {
            takenBytes += size(entries.getFirst());
            taken.add(entries.remove());
        }
        totalBytes.addAndGet(-takenBytes);
        bytes -= takenBytes;
        return taken;
    }
}
