package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Truncates a log before its first damaged entry, and salvages the intact entries after the damage into a
 * {@link SalvagedTailFile}. Damaged entries that a snapshot covers are not needed.
 *
 * <p>A crash at any point leaves the log either unchanged, or truncated with the salvaged tail beside it, because the
 * salvaged tail is on disk before any entry is dropped.
 */
final class DamagedLogTruncator {
    private static final long READ_BATCH_BYTES = 1 << 20;

    private final LogStore store;
    private final SalvagedTailFile.Writer writer;
    private final SalvagedTail salvaged;
    private long next;
    private @Nullable IOException failed;

    private DamagedLogTruncator(LogStore store, SalvagedTailFile.Writer writer, SalvagedTail salvaged) {
        this.store = store;
        this.writer = writer;
        this.salvaged = salvaged;
        this.next = salvaged.before().index() + 1;
    }

    /**
     * Salvages the intact entries and truncates the log.
     *
     * @param snapshot the last entry that the newest snapshot covers
     * @param earlier the salvaged tail of an earlier truncation, if the log has not been fully repaired since
     * @param from the index of the first damaged entry
     * @param mayLoseEntries whether this node may lose entries, because other nodes have them
     * @return false if entries would be lost although that is not allowed; then the log is unchanged
     * @throws IOException if reading or writing failed; the log is unchanged or already truncated
     */
    static boolean truncate(
            Disk disk,
            LogStore store,
            LogPosition snapshot,
            @Nullable SalvagedTailFile earlier,
            long from,
            boolean mayLoseEntries)
            throws IOException {
        boolean covered = from <= snapshot.index();
        LogPosition before = covered ? snapshot : entryBefore(store, from);
        LogPosition last = store.last();
        boolean extendsEarlier = earlier != null
                && earlier.salvagedTail().isAheadOf(last)
                && !earlier.salvagedTail().contradicts(last);
        SalvagedTailFile older = extendsEarlier ? earlier : null;
        SalvagedTail salvaged = new SalvagedTail(
                before, older == null ? last : older.salvagedTail().last());
        try (SalvagedTailFile.Writer writer = new SalvagedTailFile.Writer(disk, before, salvaged.last())) {
            DamagedLogTruncator cut = new DamagedLogTruncator(store, writer, salvaged);
            // If it is unknown whether the log has diverged from the earlier salvaged tail, keep the salvaged entries:
            // they were acknowledged.
            if (older == null || older.salvagedTail().contained(last)) {
                cut.copy(last.index());
            } else {
                cut.copy(Math.min(last.index(), older.salvagedTail().before().index()));
            }
            if (older != null) {
                CoverageMark.LOG_DAMAGED_DURING_REPAIR.reach();
                cut.copy(older);
            }
            if (salvaged.lostCount() > 0 && !mayLoseEntries) {
                return false;
            }
            writer.publish();
        }
        if (covered) {
            CoverageMark.LOG_DAMAGED_BELOW_SNAPSHOT.reach();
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
                store.read(from, entry -> salvage(entry) && entry.index() < through);
            } catch (CorruptLogException more) {
                next = Math.max(next, more.through()) + 1;
            }
            if (failed != null) {
                throw failed;
            }
        }
    }

    /** Copies the entries of an earlier salvaged tail that lie beyond the end of the log. */
    private void copy(SalvagedTailFile earlier) throws IOException {
        long at = earlier.salvagedTail().nextFrom(next);
        while (at <= earlier.salvagedTail().last().index()) {
            List<LogEntry> entries = earlier.read(at, READ_BATCH_BYTES);
            entries.forEach(this::salvage);
            if (failed != null) {
                throw failed;
            }
            at = earlier.salvagedTail().nextFrom(at + Math.max(1, entries.size()));
        }
    }

    private boolean salvage(LogEntry entry) {
        try {
            writer.add(entry);
            salvaged.add(entry);
            next = entry.index() + 1;
            return true;
        } catch (IOException e) {
            failed = e;
            return false;
        }
    }
}
