package dev.huck.raft.core.boot;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.entry.Remnant;
import dev.huck.raft.core.env.Disk;
import dev.huck.raft.core.storage.RemnantFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Truncates a log before its first damaged entry, and salvages the intact entries after the damage into a
 * {@link RemnantFile}. Damaged entries that a snapshot covers are not needed.
 *
 * <p>A crash at any point leaves the log either unchanged, or truncated with the salvaged tail beside it, because the
 * salvaged tail is on disk before any entry is dropped.
 */
final class LogCut {
    private static final long PIECE = 1 << 20;

    private final LogStore store;
    private final RemnantFile.Writer writer;
    private final Remnant left;
    private long next;
    private @Nullable IOException failed;

    private LogCut(LogStore store, RemnantFile.Writer writer, Remnant left) {
        this.store = store;
        this.writer = writer;
        this.left = left;
        this.next = left.before().index() + 1;
    }

    /**
     * Salvages the intact entries and truncates the log.
     *
     * @param snapshot the last entry that the newest snapshot covers
     * @param earlier the salvaged tail of an earlier truncation, if the log has not been fully repaired since
     * @param from the index of the first damaged entry
     * @param mayLack whether this node may lose entries, because other nodes have them
     * @return false if entries would be lost although that is not allowed; then the log is unchanged
     * @throws IOException if reading or writing failed; the log is unchanged or already truncated
     */
    static boolean cut(
            Disk disk, LogStore store, LogPosition snapshot, @Nullable RemnantFile earlier, long from, boolean mayLack)
            throws IOException {
        boolean covered = from <= snapshot.index();
        LogPosition before = covered ? snapshot : entryBefore(store, from);
        LogPosition last = store.last();
        boolean goesOn = earlier != null
                && earlier.remnant().isBehind(last)
                && !earlier.remnant().contradicts(last);
        RemnantFile older = goesOn ? earlier : null;
        Remnant left =
                new Remnant(before, older == null ? last : older.remnant().last());
        try (RemnantFile.Writer writer = new RemnantFile.Writer(disk, before, left.last())) {
            LogCut cut = new LogCut(store, writer, left);
            // If it is unknown whether the log has diverged from the earlier salvaged tail, keep the salvaged entries:
            // they were acknowledged.
            if (older == null || older.remnant().held(last)) {
                cut.copy(last.index());
            } else {
                cut.copy(Math.min(last.index(), older.remnant().before().index()));
            }
            if (older != null) {
                cut.copy(older);
            }
            if (left.lost() > 0 && !mayLack) {
                return false;
            }
            writer.publish();
        }
        if (covered) {
            store.reset(snapshot);
        } else {
            store.truncateSuffix(before.index() + 1);
        }
        store.sync();
        return true;
    }

    private static LogPosition entryBefore(LogStore store, long index) throws IOException {
        LogPosition[] before = {store.base()};
        if (index - 1 > store.base().index()) {
            store.read(index - 1, entry -> {
                before[0] = new LogPosition(entry.index(), entry.term());
                return false;
            });
        }
        return before[0];
    }

    /** Copies the readable entries of the log into the salvaged tail. */
    private void copy(long through) throws IOException {
        while (next <= through) {
            long from = next;
            try {
                store.read(from, entry -> take(entry) && entry.index() < through);
            } catch (CorruptLogException more) {
                next = Math.max(next, more.through()) + 1;
            }
            if (failed != null) {
                throw failed;
            }
        }
    }

    /** Copies the entries of an earlier salvaged tail that lie beyond the end of the log. */
    private void copy(RemnantFile earlier) throws IOException {
        long at = earlier.remnant().nextFrom(next);
        while (at <= earlier.remnant().last().index()) {
            List<LogEntry> entries = earlier.read(at, PIECE);
            entries.forEach(this::take);
            if (failed != null) {
                throw failed;
            }
            at = earlier.remnant().nextFrom(at + Math.max(1, entries.size()));
        }
    }

    private boolean take(LogEntry entry) {
        try {
            writer.add(entry);
            left.add(entry);
            next = entry.index() + 1;
            return true;
        } catch (IOException e) {
            failed = e;
            return false;
        }
    }
}
