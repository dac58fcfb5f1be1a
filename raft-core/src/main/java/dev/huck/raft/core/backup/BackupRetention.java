package dev.huck.raft.core.backup;

import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.platform.env.Disk;
import dev.huck.raft.core.platform.jvm.FileSystemDisk;
import dev.huck.raft.core.platform.jvm.ReadOnlyDisk;
import dev.huck.raft.core.platform.storage.BackupFile;
import dev.huck.raft.core.platform.storage.CorruptSnapshotException;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Deletes the files that are not needed to restore any moment since a given time. */
final class BackupRetention {
    private static final Pattern TEMPORARY = Pattern.compile("backup-[0-9a-f]{16}\\.tmp");

    /** The empty file that marks a group's archive as having no writer. */
    private static final String ENDED = "ended";

    /** No node writes to a file that is unchanged for this long, even if the clocks differ by hours. */
    private static final Duration ABANDONED_AFTER = LogArchiver.MAX_SEGMENT_AGE.multipliedBy(24);

    private BackupRetention() {}

    /** Returns the file to which the node with a store id copies a backup before the backup gets its name. */
    static Path temporaryFile(Path folder, long writer) {
        return folder.resolve(String.format(Locale.ROOT, "backup-%016x.tmp", writer));
    }

    /**
     * Keeps the last backup from before the retention period, all later backups, and the log after the first of them.
     *
     * @param verifiedIndex the index of a backup that was just verified, which is kept in any case
     */
    static void apply(ArchiveFolder archive, long verifiedIndex, Instant now, Duration retention) throws IOException {
        long oldestKept =
                archive.backups().isEmpty() ? 0 : archive.backups().get(0).index();
        for (ArchiveFolder.Backup backup : archive.backups()) {
            if (backup.index() > verifiedIndex || !isOlder(backup.file(), now.minus(retention))) {
                break;
            }
            oldestKept = backup.index();
        }
        for (ArchiveFolder.Backup backup : archive.backups()) {
            if (backup.index() < oldestKept) {
                Files.deleteIfExists(backup.file());
            }
        }
        Instant abandoned = now.minus(ABANDONED_AFTER);
        // No segment is appended to for longer than the retention period. Each move of a replica leaves a last segment.
        Instant ended = Collections.max(List.of(abandoned, now.minus(retention.multipliedBy(2))));
        Map<Long, ArchiveSegment> needed = archive.lastSegmentsFrom(oldestKept + 1);
        for (ArchiveSegment segment : archive.segments()) {
            if (segment.first() <= oldestKept
                    && (!segment.equals(needed.get(segment.writer()))
                            || (isOlder(segment.file(), ended) && endsBy(segment, oldestKept)))) {
                segment.delete();
            }
        }
        for (Path file : ArchiveFolder.sortedFiles(archive.path())) {
            if (TEMPORARY.matcher(String.valueOf(file.getFileName())).matches() && isOlder(file, abandoned)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /**
     * Deletes the archives of dropped groups, and those from before a forced configuration, once a retention period has passed since
     * a node first noticed them. A listed group without a writer here has moved or is lost, and keeps its newest backup.
     *
     * @param home the default group's folder
     */
    static void applyToFormerGroups(Path home, GroupDirectory directory, Instant now, Duration retention)
            throws IOException {
        for (GroupArchive archive : GroupArchive.all(home)) {
            Path ended = archive.path().resolve(ENDED);
            try {
                if (archive.isCurrent(directory)) {
                    Files.deleteIfExists(ended);
                } else if (archive.isListed(directory)) {
                    Files.deleteIfExists(ended);
                    applyAfterFailure(ArchiveFolder.list(archive.path()), now, retention);
                } else if (Files.notExists(ended)) {
                    ArchiveFiles.create(ended).close();
                } else if (Files.getLastModifiedTime(ended).toInstant().isBefore(now.minus(retention))) {
                    FileSystemDisk.deleteAll(archive.path());
                    Files.deleteIfExists(archive.root());
                }
            } catch (NoSuchFileException | DirectoryNotEmptyException e) {
                // Another node is at work in the same folder, or the group has a later archive.
            }
        }
    }

    /** Frees space when no backup can be written. The newest intact backup takes the place of a new one. */
    static void applyAfterFailure(ArchiveFolder archive, Instant now, Duration retention) throws IOException {
        List<ArchiveFolder.Backup> backups = archive.backups();
        if (backups.size() < 2 || !isOlder(backups.get(1).file(), now.minus(retention))) {
            return;
        }
        for (int i = backups.size() - 1; i > 0; i--) {
            if (isIntact(backups.get(i).file())) {
                apply(archive, backups.get(i).index(), now, retention);
                return;
            }
        }
    }

    private static boolean isIntact(Path backup) throws IOException {
        try (Disk.File file = ReadOnlyDisk.openFile(backup)) {
            BackupFile.check(file, backup.toString());
            return true;
        } catch (CorruptSnapshotException e) {
            return false;
        }
    }

    private static boolean endsBy(ArchiveSegment segment, long index) throws IOException {
        return !segment.read(index + 1, entry -> false).isStopped();
    }

    private static boolean isOlder(Path file, Instant time) throws IOException {
        try {
            return Files.getLastModifiedTime(file).toInstant().isBefore(time);
        } catch (NoSuchFileException e) {
            return true; // Another node has just deleted the file.
        }
    }
}
