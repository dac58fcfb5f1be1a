package dev.huck.raft.core.offline;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;

/** Reads a log's entries, reporting and skipping the damaged ones. */
final class LogScanner {
    private LogScanner() {}

    /** Receives the intact and the damaged entries of a log scan. */
    interface EntryVisitor {
        /** Called for each intact entry. */
        void intact(LogEntry entry);

        /** Called for each range of damaged or missing entries. */
        void damaged(long index, long through, String what);
    }

    /**
     * Reads a range of entries and passes them to the visitor.
     *
     * @param from index of the first
     * @param to index of the last
     * @param sink receives each index in this range that should be in the log, in order
     * @throws IOException if reading failed for another reason than damage
     */
    static void read(LogStore store, long from, long to, EntryVisitor sink) throws IOException {
        long next = Math.max(from, store.base().index() + 1);
        long last = Math.min(to, store.last().index());
        while (next <= last) {
            long begin = next;
            long[] done = {begin - 1};
            String damage;
            long through = 0;
            try {
                store.read(begin, entry -> {
                    sink.intact(entry);
                    done[0] = entry.index();
                    return entry.index() < last;
                });
                damage = "entry " + (done[0] + 1) + " is missing";
            } catch (CorruptLogException e) {
                damage = String.valueOf(e.getMessage());
                through = e.through();
            }
            next = done[0] + 1;
            if (next <= last) {
                through = Math.min(last, Math.max(next, through));
                sink.damaged(next, through, damage);
                next = through + 1;
            }
        }
    }
}
