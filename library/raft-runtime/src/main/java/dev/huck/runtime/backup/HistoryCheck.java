package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a group's log continues what its archive had when the check began. It does not if the group has lost committed
 * entries, as when the nodes' volumes are rolled back. Equal terms and indexes prove nothing then, so stamps and seeds are compared
 * too. For one thread.
 */
final class HistoryCheck {
    /** A snapshot's time exceeds that of its last entry by a nanosecond for each blocked command that the entry has woken. */
    private static final long MAX_SNAPSHOT_EXCESS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** One confirmation may have been asked for before the check began, or come from a leader that had just been elected. */
    private static final int LOW_CONFIRMATIONS = 3;

    private static final long MIN_CONFIRMATION_DISTANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The seeds of entries are random, so the last few of a batch stand for all. */
    private static final int COMPARED_ENTRIES = 8;

    /** In a store, only the files from the node's oldest snapshot on; null once the check is passed. */
    private @Nullable ArchiveFolder listing;

    private final List<SnapshotInfo> backups = new ArrayList<>();
    private LogPosition end = new LogPosition(0, 0);
    private boolean isPassed;
    private int lowConfirmations;
    private long lastConfirmedAt;

    /** The archive has another history than the group. */
    static final class Diverged extends IOException {
        private static final long serialVersionUID = 1L;

        Diverged(String evidence) {
            super(evidence);
        }
    }

    /** @param snapshots the node's own, which stand for the entries that it will not be given again */
    HistoryCheck(BackupPath folder, long cluster, List<SnapshotInfo> snapshots) throws IOException {
        long first = snapshots.stream()
                .mapToLong(each -> each.position().index())
                .min()
                .orElse(0);
        ArchiveFolder archive = ArchiveFolder.listBack(
                folder,
                cluster,
                first,
                listed -> !listed.lastSegmentsFrom(first).isEmpty() || hasBackupUpTo(listed, first));
        listing = archive;
        if (!archive.segments().isEmpty()) {
            long from = archive.segments().get(archive.segments().size() - 1).first();
            ArchiveRun.read(archive, from, entry -> {
                end = new LogPosition(entry.index(), entry.term());
                return true;
            });
        }
        for (ArchiveFolder.Backup backup : archive.backups()) {
            backup.readHeaderIfIntact().ifPresent(backups::add);
        }
        backups.forEach(backup -> end = backup.position().index() > end.index() ? backup.position() : end);
        for (SnapshotInfo snapshot : snapshots) {
            requireOrder(snapshot.position(), snapshot.stamp());
            compare(archive, snapshot);
        }
    }

    private static boolean hasBackupUpTo(ArchiveFolder archive, long index) {
        return !archive.backups().isEmpty() && archive.backups().get(0).index() <= index;
    }

    /** Returns the files that were there when the check began. Only until the check is passed. */
    ArchiveFolder listing() {
        return Objects.requireNonNull(listing);
    }

    /** Whether the group's log has reached the archive's end without a difference. */
    boolean isPassed() {
        return isPassed;
    }

    /** Notes that all entries up to an index have been compared, as far as this node was given them. */
    void comparedUpTo(long index) {
        isPassed |= index >= end.index();
        listing = isPassed ? null : listing;
    }

    /** Compares committed entries, in ascending order, with the archive. */
    void compare(List<LogEntry> entries) throws IOException {
        if (isPassed || entries.isEmpty()) {
            return;
        }
        Map<Long, LogEntry> byIndex = new HashMap<>();
        for (LogEntry entry : entries) {
            requireOrder(new LogPosition(entry.index(), entry.term()), LogEntryCodec.stamp(entry.payload()));
            byIndex.put(entry.index(), entry);
        }
        long last = entries.get(entries.size() - 1).index();
        if (entries.get(0).index() <= end.index()) {
            long from = listing().path().isInStore() ? Math.min(last, end.index()) - COMPARED_ENTRIES : 0;
            ArchiveRun.readAcrossGaps(listing(), Math.max(from, entries.get(0).index()), archived -> {
                LogEntry own = byIndex.get(archived.index());
                if (own != null && !isSame(own, archived)) {
                    throw differsAt(own.index());
                }
                return archived.index() < last;
            });
        }
        comparedUpTo(last);
    }

    private static boolean isSame(LogEntry one, LogEntry other) {
        return one.term() == other.term()
                && LogEntryCodec.stamp(one.payload()) == LogEntryCodec.stamp(other.payload())
                && LogEntryCodec.seed(one.payload()) == LogEntryCodec.seed(other.payload());
    }

    /** Only committed entries are archived, so a quorum that confirms fewer has lost some. */
    void compare(ArchiveProgress.Confirmation confirmed) throws Diverged {
        if (isPassed || Math.abs(confirmed.nanos() - lastConfirmedAt) < MIN_CONFIRMATION_DISTANCE_NANOS) {
            return;
        }
        lastConfirmedAt = confirmed.nanos();
        lowConfirmations = confirmed.index() < end.index() ? lowConfirmations + 1 : 0;
        if (lowConfirmations >= LOW_CONFIRMATIONS) {
            throw new Diverged(
                    "its log ends at entry " + confirmed.index() + ", but its archive at entry " + end.index());
        }
    }

    private void compare(ArchiveFolder archive, SnapshotInfo snapshot) throws IOException {
        long index = snapshot.position().index();
        LogEntry entry = index > end.index() ? null : ArchiveRun.readOne(archive, index);
        if (entry == null) {
            return;
        }
        long stamp = LogEntryCodec.stamp(entry.payload());
        long limit = snapshot.stamp() - MAX_SNAPSHOT_EXCESS_NANOS;
        if (entry.term() != snapshot.position().term()
                || stamp > snapshot.stamp()
                || (LogEntryCodec.stampEnd(entry.payload()) < limit && isEarlier(archive, index, limit))) {
            throw differsAt(index);
        }
    }

    /** Whether all stamps up to an index are known to be below a time. On Ratis they may step back, and a snapshot has the highest. */
    private static boolean isEarlier(ArchiveFolder recent, long index, long time) throws IOException {
        ArchiveFolder archive =
                ArchiveFolder.listBack(recent.path(), recent.cluster(), index, listed -> hasBackupUpTo(listed, index));
        SnapshotInfo base = null;
        for (ArchiveFolder.Backup backup : archive.backups()) {
            base = backup.index() <= index ? backup.readHeaderIfIntact().orElse(base) : base;
        }
        if (base == null || base.stamp() >= time) {
            return false;
        }
        long[] reached = {base.position().index()};
        ArchiveRun.read(
                archive,
                reached[0] + 1,
                entry -> LogEntryCodec.stampEnd(entry.payload()) < time && ++reached[0] < index);
        return reached[0] >= index;
    }

    /** Within one history, terms never fall, and no entry is later than a backup that covers it. */
    private void requireOrder(LogPosition position, long stamp) throws Diverged {
        boolean fits = fitsTerm(position, end);
        for (SnapshotInfo backup : backups) {
            fits &= fitsTerm(position, backup.position())
                    && (position.index() > backup.position().index() || stamp <= backup.stamp());
        }
        if (!fits) {
            throw differsAt(position.index());
        }
    }

    private static boolean fitsTerm(LogPosition one, LogPosition other) {
        return one.term() == other.term()
                || Long.signum(one.term() - other.term()) == Long.signum(one.index() - other.index());
    }

    private Diverged differsAt(long index) {
        return new Diverged("its entry " + index + " does not fit its archive, which ends at entry " + end.index());
    }
}
