package dev.huck.raft.core.node.backup;

import dev.huck.raft.api.spi.LogEntry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The committed entries that have yet to be archived. Adding never waits: beyond the limit, the oldest entries are
 * dropped, which leaves a gap in the archive. Thread-safe.
 */
final class ArchiveQueue {
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final long maxBytes;
    private final Deque<LogEntry> entries = new ArrayDeque<>();
    private long bytes;
    private long lastIndex;
    private long oldestAddedAt;

    ArchiveQueue(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Adds entries, except those that are repeated for a rebuild of the state machine. */
    synchronized void add(List<LogEntry> committed) {
        if (entries.isEmpty()) {
            oldestAddedAt = System.nanoTime();
        }
        for (LogEntry entry : committed) {
            if (entry.index() > lastIndex) {
                lastIndex = entry.index();
                entries.add(entry);
                bytes += size(entry);
            }
        }
        while (bytes > maxBytes && entries.size() > 1) {
            bytes -= size(entries.remove());
        }
    }

    private static long size(LogEntry entry) {
        return entry.payload().length + (long) ENTRY_OVERHEAD_BYTES;
    }

    /** Whether the entries should be written before the usual delay has passed. */
    synchronized boolean isFilling() {
        return bytes > maxBytes / 8;
    }

    /** Returns for how long the oldest entry has waited; 0 if there is none. */
    synchronized long waitedNanos() {
        return entries.isEmpty() ? 0 : System.nanoTime() - oldestAddedAt;
    }

    synchronized List<LogEntry> drain() {
        List<LogEntry> all = new ArrayList<>(entries);
        entries.clear();
        bytes = 0;
        return all;
    }
}
