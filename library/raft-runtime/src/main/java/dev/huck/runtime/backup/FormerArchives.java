package dev.huck.runtime.backup;

import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Deletes the archives that have no writer any more: those of dropped groups, those from before a forced configuration, and abandoned
 * histories. Their logs tell no time, so the file {@code ended} in each counts for how long nodes have seen it so, by their monotonic
 * clocks. Each node writes the highest count that it knows, so several nodes count no faster than one. For one thread.
 */
final class FormerArchives {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final String ENDED = "ended";

    private final Duration retention;
    private final BackupRetention lostGroups;
    private final LongSupplier nanoTime;

    /** For each file {@code ended}, the monotonic time at which its count was 0. */
    private final Map<BackupPath, Long> endedAt = new HashMap<>();

    FormerArchives(Duration interval, Duration retention, LongSupplier nanoTime) {
        this.retention = retention;
        this.lostGroups = new BackupRetention(interval, retention, nanoTime);
        this.nanoTime = nanoTime;
    }

    /** A listed group without a writer here has moved or is lost, and keeps its newest backups. */
    void deleteExpired(History current, GroupDirectory directory) throws IOException {
        endedAt.keySet().removeIf(BackupPath::notExists);
        for (GroupArchive archive :
                directory.isInUse() ? GroupArchive.all(current.folder()) : List.<GroupArchive>of()) {
            try {
                if (archive.isCurrent(directory)) {
                    archive.path().resolve(ENDED).deleteIfExists();
                } else if (archive.isListed(directory)) {
                    archive.path().resolve(ENDED).deleteIfExists();
                    lostGroups.apply(ArchiveFolder.listBackups(archive.path()), 0, Duration.ZERO);
                } else if (hasExpired(archive.path())) {
                    archive.path().deleteAll();
                    archive.root().deleteIfExists();
                }
            } catch (NoSuchFileException | DirectoryNotEmptyException e) {
                // Another node is at work in the same folder, or the group has a later archive.
            }
        }
        for (History old : current.abandoned()) {
            try {
                if (hasExpired(old.folder()) && isReplaced(old, current, directory)) {
                    old.folder().deleteAll();
                    LOG.info("deleted the abandoned history {}, as the retention period has passed", old.folder());
                }
            } catch (NoSuchFileException | DirectoryNotEmptyException e) {
                // Another node is deleting it too.
            }
        }
    }

    /** Whether the current history has a good backup of each group that the abandoned one could still supply. */
    private static boolean isReplaced(History old, History current, GroupDirectory directory) throws IOException {
        for (GroupRecord group : directory.groups().values()) {
            GroupArchive former = GroupArchive.of(old.folder(), group);
            if (former.path().exists()
                    && former.isCurrent(directory)
                    && !hasGoodBackup(GroupArchive.of(current.folder(), group).path())) {
                return false;
            }
        }
        return hasGoodBackup(current.folder());
    }

    private static boolean hasGoodBackup(BackupPath folder) throws IOException {
        ArchiveFolder.Backup newest = folder.exists()
                ? ArchiveFolder.listBackups(folder).newestBackup().orElse(null)
                : null;
        return newest != null && newest.isIntact();
    }

    private boolean hasExpired(BackupPath archive) throws IOException {
        BackupPath file = archive.resolve(ENDED);
        String text = file.readText().strip();
        long counted = text.matches("\\d{1,10}") ? Math.min(Long.parseLong(text), retention.toSeconds() + 1) : 0;
        long now = nanoTime.getAsLong();
        long nanos = Math.max(TimeUnit.SECONDS.toNanos(counted), now - endedAt.getOrDefault(file, now));
        endedAt.put(file, now - nanos);
        file.writeText(TimeUnit.NANOSECONDS.toSeconds(nanos) + "\n");
        return nanos > retention.toNanos();
    }
}
