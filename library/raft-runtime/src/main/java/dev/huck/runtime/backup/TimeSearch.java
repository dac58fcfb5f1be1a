package dev.huck.runtime.backup;

import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.entry.LogEntryCodec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a wall time lies in one group's archive. Wall times may jump and come back, so the log may pass a time more than once.
 * A command that has exactly that time settles it. Otherwise the last pass counts, unless it only makes up for a step back.
 */
final class TimeSearch {
    /** On Ratis, times step back a little when the leader changes. */
    private static final long MAX_UNREPORTED_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long time;
    private @Nullable LogEntry found;
    private int foundOrdinal;
    private boolean isExact;

    /** The last entry before {@link #found} whose time is earlier. */
    private long foundAfter;

    private long lastEarlier;
    private boolean isBelow = true;
    private long previousTime;
    private long previousLead;

    /** By how much the time has last stepped back across the time that is searched, and at which entry. */
    private long stepBack;

    private long stepBackIndex;

    /**
     * Where a time lies.
     *
     * @param before the first command that is not restored; null if all archived commands are earlier
     * @param lastEarlier the last archived entry that is known to be earlier; 0 for none
     * @param lead how far replicated time was ahead of the wall time there
     * @param exactEntry the entry of {@code before}, if that command has exactly the time
     * @param stepBackIndex the entry at which the time was set back, so that it occurs more than once; 0 for none
     */
    record Result(
            RestorePoint.@Nullable Position before,
            long lastEarlier,
            long lead,
            @Nullable LogEntry exactEntry,
            long stepBackIndex) {}

    private TimeSearch(long time) {
        this.time = time;
    }

    static Result find(ArchiveFolder archive, long time) throws IOException {
        TimeSearch search = new TimeSearch(time);
        ArchiveRun.readAcrossGaps(archive, firstIndexAfterBackupBefore(archive, time), search::visit);
        return search.result();
    }

    /** Returns an index before which all entries are earlier than a time: no wall time is later than its replicated time. */
    static long firstIndexAfterBackupBefore(ArchiveFolder archive, long time) throws IOException {
        List<ArchiveFolder.Backup> backups = archive.backups();
        for (int i = backups.size() - 1; i >= 0; i--) {
            if (i == 0
                    || backups.get(i)
                            .readHeaderIfIntact()
                            .filter(header -> header.stamp() < time)
                            .isPresent()) {
                return backups.get(i).index() + 1;
            }
        }
        return 1;
    }

    private boolean visit(LogEntry entry) {
        byte[] payload = entry.payload();
        if (LogEntryCodec.stamp(payload) == 0) {
            return true; // Ratis's own entries have no time.
        }
        long first = LogEntryCodec.wallStamp(payload);
        long last = first + LogEntryCodec.stampEnd(payload) - LogEntryCodec.stamp(payload) - 1;
        long lead = LogEntryCodec.lead(payload);
        isExact = first <= time && time <= last;
        if (last < time) {
            if (!isBelow) {
                stepBack = previousTime - first;
                stepBackIndex = entry.index();
            }
            lastEarlier = entry.index();
        } else if (isExact || (isBelow && (found == null || previousLead - lead <= stepBack / 2))) {
            found = entry;
            foundOrdinal = isExact ? (int) (time - first) : 0;
            foundAfter = lastEarlier;
        }
        isBelow = last < time;
        previousTime = last;
        previousLead = lead;
        return !isExact;
    }

    private Result result() {
        long reported = isExact || stepBack <= MAX_UNREPORTED_STEP_NANOS ? 0 : stepBackIndex;
        LogEntry entry = found;
        return entry == null || isBelow
                ? new Result(null, lastEarlier, previousLead, null, reported)
                : new Result(
                        new RestorePoint.Position(entry.index(), foundOrdinal),
                        foundAfter,
                        LogEntryCodec.lead(entry.payload()),
                        isExact ? entry : null,
                        reported);
    }
}
