package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The latest {@link ArchiveProgress.Confirmation} of a group's archive that can be believed. A node whose clock was ahead may have left
 * a later one, which the log or the other nodes contradict.
 *
 * @param index the entry that was confirmed
 * @param nanos since the epoch; 0 if there is no confirmation
 * @param logAhead the least by which the log's times were ahead of the clocks then; 0 if that is too little to tell
 * @param delay how much later a healthy node may record its next confirmation, beyond {@link #MAX_LAG_NANOS}
 */
record ConfirmedTime(long index, long nanos, long logAhead, long delay) {
    /** Times that differ by less may do so because of delays. */
    static final long TOLERANCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** An archive may end this much earlier than the others: progress is recorded with a delay, and not during an election. */
    static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(15);

    static ConfirmedTime of(ArchiveFolder archive) throws IOException {
        List<ArchiveProgress.Confirmation> all = archive.ownProgress().stream()
                .map(ArchiveProgress::confirmed)
                .filter(each -> each.nanos() != 0)
                .sorted(Comparator.comparingLong(ArchiveProgress.Confirmation::nanos)
                        .reversed())
                .toList();
        boolean isInStore = archive.path().isInStore();
        long busyDelay = isInStore ? UploadSchedule.PERIOD_NANOS : 0;
        long idleDelay = isInStore ? UploadSchedule.IDLE_PERIOD_NANOS : 0;
        for (ArchiveProgress.Confirmation each : all) {
            long next = wallTimeOf(archive, each.index() + 1);
            if (!isOutvoted(each, all, idleDelay) && (next == 0 || each.nanos() - next <= TOLERANCE_NANOS)) {
                long ahead = wallTimeOf(archive, each.index()) - each.nanos();
                boolean wasIdle = next == 0 && -ahead >= busyDelay;
                return new ConfirmedTime(
                        each.index(),
                        each.nanos(),
                        ahead > TOLERANCE_NANOS ? ahead : 0,
                        wasIdle ? idleDelay : busyDelay);
            }
        }
        return new ConfirmedTime(0, 0, 0, busyDelay);
    }

    /** No node gets a confirmation without a quorum. So if two others agree on a much earlier time for the same log, its clock is wrong. */
    private static boolean isOutvoted(
            ArchiveProgress.Confirmation one, List<ArchiveProgress.Confirmation> descending, long delay) {
        List<ArchiveProgress.Confirmation> others = descending.stream()
                .filter(each -> each.index() >= one.index())
                .collect(Collectors.toCollection(ArrayList::new));
        others.remove(one);
        return others.size() >= 2
                && one.nanos() - others.get(0).nanos() > MAX_LAG_NANOS + delay
                && others.get(0).nanos() - others.get(1).nanos() <= MAX_LAG_NANOS + delay;
    }

    /** Returns 0 if the archive lacks the entry, or the entry has no time. */
    private static long wallTimeOf(ArchiveFolder archive, long index) throws IOException {
        LogEntry entry = ArchiveRun.readOne(archive, index);
        return entry == null ? 0 : LogEntryCodec.wallStamp(entry.payload());
    }
}
