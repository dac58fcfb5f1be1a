package dev.huck.raft.core.offline;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Copies and compares logs in chunks, so that a log of any length can be handled in bounded memory. */
final class LogCopier {
    /** At most this many bytes are in memory at once, plus one entry. */
    static final long CHUNK_BYTES = 4 << 20;

    private LogCopier() {}

    /**
     * Copies entries into an empty log.
     *
     * @param base the position after which the copy starts; need not be in the log any more
     * @param through index of the last entry
     * @param to the target log, which is synced on return
     */
    static void copy(LogStore from, LogPosition base, long through, LogStore to) throws IOException {
        if (!base.equals(LogPosition.START)) {
            to.reset(base);
        }
        while (to.last().index() < through) {
            List<LogEntry> chunk = read(from, to.last().index() + 1, through);
            if (chunk.isEmpty()) {
                throw new IOException("entry " + (to.last().index() + 1) + " can't be read; nothing was changed");
            }
            to.append(chunk);
        }
        to.sync();
    }

    /**
     * Compares two logs, entry by entry.
     *
     * @throws IOException if they differ
     */
    static void compare(LogStore log, LogStore copy) throws IOException {
        if (!log.base().equals(copy.base()) || !log.last().equals(copy.last())) {
            throw new IOException("the copy of the log ranges from " + copy.base() + " to " + copy.last()
                    + ", but the log from " + log.base() + " to " + log.last() + "; nothing was changed");
        }
        long next = log.base().index() + 1;
        long last = log.last().index();
        while (next <= last) {
            List<LogEntry> wanted = read(log, next, last);
            List<LogEntry> copied = read(copy, next, last);
            int both = Math.min(wanted.size(), copied.size());
            for (int i = 0; i < both; i++) {
                if (!isSame(wanted.get(i), copied.get(i))) {
                    throw new IOException(
                            "entry " + (next + i) + " differs in the copy of the log; nothing was changed");
                }
            }
            if (both == 0) {
                throw new IOException("entry " + next + " can't be read; nothing was changed");
            }
            next += both;
        }
    }

    private static boolean isSame(LogEntry one, LogEntry other) {
        return one.index() == other.index()
                && one.term() == other.term()
                && Arrays.equals(one.payload(), other.payload());
    }

    private static List<LogEntry> read(LogStore store, long from, long through) throws IOException {
        List<LogEntry> chunk = new ArrayList<>();
        long[] bytes = {0};
        store.read(from, entry -> {
            chunk.add(entry);
            bytes[0] += entry.cost();
            return bytes[0] < CHUNK_BYTES && entry.index() < through;
        });
        return chunk;
    }
}
