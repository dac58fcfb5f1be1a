package dev.huck.runtime.backup;

import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Deletes the files of one group that are not needed to restore any moment within the retention period. Ages come from the replicated
 * times in the backups, and never from a wall clock or a file's time. For one thread.
 */
final class BackupRetention {
    /** This many intact backups, and the log after the first of them, stay whatever their age. */
    static final int MIN_BACKUPS = 3;

    private static final Pattern TEMPORARY = Pattern.compile("backup-[0-9a-f]{16}\\.tmp");
    private static final long TEMPORARY_LIFETIME_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Backups are looked for once a second and take time, which matters for very short intervals. */
    private static final long PERIOD_SLACK_SECONDS = 2;

    private final Duration interval;
    private final Duration retention;
    private final LongSupplier nanoTime;

    /** The monotonic time at which each temporary file was first seen with its size. */
    private final Map<TemporaryFile, Long> temporaries = new HashMap<>();

    private record TemporaryFile(BackupPath file, long size) {}

    BackupRetention(Duration interval, Duration retention, LongSupplier nanoTime) {
        this.interval = interval;
        this.retention = retention;
        this.nanoTime = nanoTime;
    }

    /** Returns the file to which the node with a store id copies a backup before the backup gets its name. */
    static BackupPath temporaryFile(BackupPath folder, long writer) {
        return folder.resolve(String.format(Locale.ROOT, "backup-%016x.tmp", writer));
    }

    /**
     * Keeps the last backup from before the retention period, all later backups, and the log after the first of them.
     *
     * @param archive a listing with all backups
     * @param verifiedIndex the index of a backup that was just verified; 0 for none
     * @param newestAge the least time that has passed since the newest backup
     */
    void apply(ArchiveFolder archive, long verifiedIndex, Duration newestAge) throws IOException {
        deleteAbandonedTemporaries(archive.path());
        List<ArchiveFolder.Backup> backups = archive.backups();
        if (backups.size() < MIN_BACKUPS) {
            return;
        }
        int first = firstNeeded(backups, newestAge);
        int intact = 0;
        for (int i = backups.size() - 1; first > 0 && intact < MIN_BACKUPS; i--) {
            first = Math.min(first, i);
            intact += backups.get(i).index() == verifiedIndex || backups.get(i).isIntact() ? 1 : 0;
        }
        for (ArchiveFolder.Backup backup : backups.subList(0, first)) {
            backup.file().deleteIfExists();
        }
        long oldestKept = backups.get(first).index();
        ArchiveFolder oldest = ArchiveFolder.listUpTo(archive.path(), oldestKept + 1);
        Map<Long, ArchiveSegment> last = oldest.lastSegmentsFrom(oldestKept + 1);
        for (ArchiveSegment segment : oldest.segments()) {
            // A writer whose log ends several backups ago has gone. If it returns, it begins another segment.
            if (segment.first() <= oldestKept
                    && (!segment.equals(last.get(segment.writer())) || endsBy(segment, oldestKept))) {
                segment.delete();
            }
        }
        SkipMarkers.deleteUpTo(archive.path(), oldestKept + 1);
    }

    /**
     * Returns the position in the list of the last backup from before the retention period, or else 0. A step of more than two
     * intervals between backups is a pause or a jump of all clocks. The newest such step does not count, and the others count as one
     * interval, so that a jump expires nothing, and a group that is seldom written to does not keep backups without end.
     */
    private int firstNeeded(List<ArchiveFolder.Backup> backups, Duration newestAge) throws IOException {
        Duration age = newestAge;
        Duration longStep = Duration.ZERO;
        SnapshotInfo later = null;
        for (int i = backups.size() - 1; i > 0; i--) {
            SnapshotInfo header = backups.get(i).readHeaderIfIntact().orElse(null);
            if (header == null) {
                continue;
            }
            Duration step = Duration.ofNanos(later == null ? 0 : Math.max(0, later.stamp() - header.stamp()));
            if (step.compareTo(interval.multipliedBy(2).plusSeconds(PERIOD_SLACK_SECONDS)) > 0) {
                step = longStep;
                longStep = interval;
            }
            age = age.plus(step);
            if (age.compareTo(retention) > 0) {
                return i;
            }
            later = header;
        }
        return 0;
    }

    private static boolean endsBy(ArchiveSegment segment, long index) throws IOException {
        try {
            return !segment.read(index + 1, entry -> false).isStopped();
        } catch (NoSuchFileException deletedByAnotherNode) {
            return true;
        }
    }

    private void deleteAbandonedTemporaries(BackupPath folder) throws IOException {
        Set<TemporaryFile> present = new HashSet<>();
        long now = nanoTime.getAsLong();
        for (BackupPath file : folder.withPrefix("backup-")) {
            try {
                if (TEMPORARY.matcher(file.name()).matches()) {
                    TemporaryFile seen = new TemporaryFile(file, file.size());
                    present.add(seen);
                    if (now - temporaries.computeIfAbsent(seen, any -> now) > TEMPORARY_LIFETIME_NANOS) {
                        file.deleteIfExists();
                    }
                }
            } catch (NoSuchFileException e) {
                // Its writer has just finished.
            }
        }
        temporaries
                .keySet()
                .removeIf(seen -> seen.file().parent().equals(folder.absolute()) && !present.contains(seen));
    }
}
