package dev.huck.runtime.backup;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.RestoreSource;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import java.io.IOException;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Chooses and verifies the backups of the groups in a folder. It runs no state machine, and so needs little memory. */
public final class GroupBackupFinder {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final BackupPath folder;
    private final GroupDirectory directory;
    private final @Nullable RestorePoint point;
    private final EndFinder ends;

    /** Returns the position after the last command to restore from an archive, or refuses the archive. */
    @FunctionalInterface
    interface EndFinder {
        RestorePoint.Position endOf(GroupArchive archive) throws IOException;
    }

    /** A further check of a backup. */
    @FunctionalInterface
    interface SourceCheck {
        void accept(RestoreSource source) throws IOException;
    }

    /**
     * One group's backup.
     *
     * @param group the group's record in the backup; null if the backup is a single file, or the group's own archive
     * @param shards the number of shards that the backup's cluster had
     */
    public record FoundBackup(
            RestoreSource source, @Nullable GroupRecord group, int shards) {}

    /**
     * @param folder the default group's archive, or a {@link BackupSet}
     * @param directory the groups of the folder's cluster at the point
     */
    GroupBackupFinder(BackupPath folder, GroupDirectory directory, @Nullable RestorePoint point, EndFinder ends) {
        this.ends = ends;
        this.folder = folder.absolute();
        this.directory = directory;
        this.point = point;
    }

    /**
     * Finds one group's backup for a running cluster.
     *
     * @param cluster the id of that cluster, whose own subfolder is preferred
     * @throws IOException if the path has no usable backup of the group; the message says why
     */
    public static FoundBackup find(BackupPath path, String name, @Nullable RestorePoint point, long cluster)
            throws IOException {
        BackupSet set = new BackupSet(path);
        if (path.notExists()) {
            throw new IOException("this node's machine has no such file or folder");
        }
        if (point != null && (set.exists() || !path.isDirectory())) {
            throw new IOException("BEFORE needs a folder that --backup-dir has written");
        }
        if (!path.isDirectory()) {
            return new FoundBackup(verifyFile(path.absolute()), null, 0);
        }
        BackupPath folder = path;
        GroupDirectory directory;
        if (set.exists()) {
            directory = new BackupSource(set.fileOf(Groups.DEFAULT)).groups();
        } else {
            BackupPath own = History.current(path, cluster).folder();
            ArchiveFolder home = ArchiveFolder.find(own.isDirectory() ? own : path)
                    .orElseThrow(() -> new IOException("it is not a folder of backups"));
            if (GroupArchive.hasReplicas(home.path())) {
                return findInOwnArchive(home.path().absolute(), point);
            }
            folder = home.path();
            History.describe(home).ifPresent(LOG::warn);
            try {
                directory = ArchivedDirectory.read(home, point instanceof RestorePoint.Time time ? time : null);
            } catch (ArchiveReplay.OutOfRange e) {
                throw tooEarly(home, name, point, e);
            }
        }
        GroupRecord group = directory.group(name);
        if (group == null) {
            throw new IOException("its cluster had no such group" + (point == null ? " at its end" : " at " + point)
                    + ". For a group that was dropped, add BEFORE and the time that huck-log commands prints");
        }
        RestoreSource source = new GroupBackupFinder(
                        folder, directory, point, archive -> endOfLostGroup(archive.path(), archive, point))
                .find(group, any -> {});
        if (source == null) {
            throw new IOException("the group had no data yet; use EMPTY");
        }
        return new FoundBackup(source, group, directory.shards().count());
    }

    /** Restores from a folder {@code groups/NAME.ID}, which may have been copied out of the default group's folder. */
    private static FoundBackup findInOwnArchive(BackupPath path, @Nullable RestorePoint point) throws IOException {
        GroupArchive archive = GroupArchive.all(GroupArchive.homeOf(path)).stream()
                .filter(each -> each.path().equals(path))
                .findAny()
                .orElse(null);
        RestorePoint.Position end = endOfLostGroup(path, archive, point);
        new ArchiveReplay(ArchiveFolder.list(path), end).verify();
        return new FoundBackup(new RestoreSource(path.toString(), end, 0), null, 0);
    }

    /** Explains a point before the default group's oldest backup, with the range of the group's oldest archive if that is the cause. */
    private static IOException tooEarly(
            ArchiveFolder home, String name, @Nullable RestorePoint point, ArchiveReplay.OutOfRange cause)
            throws IOException {
        GroupArchive own = GroupArchive.all(home.path()).stream()
                .filter(each -> each.name().equals(name))
                .min(Comparator.comparingLong(GroupArchive::id))
                .orElse(null);
        if (own == null) {
            return new IOException("it has no archive of that group", cause);
        }
        try {
            new ArchiveReplay(home.list(own), point).chooseBackup();
        } catch (ArchiveReplay.OutOfRange e) {
            return e.forOneGroup();
        }
        return new IOException(
                "the archive of the group 'default' begins after " + point + ": use FROM " + own.root(), cause);
    }

    /**
     * The archive of a lost group ends when the group died, so only missing entries are refused.
     *
     * @param archive null if the path is not within the default group's folder
     */
    private static RestorePoint.Position endOfLostGroup(
            BackupPath path, @Nullable GroupArchive archive, @Nullable RestorePoint point) throws IOException {
        ArchiveEnd end = archive != null && point instanceof RestorePoint.Time time ? endOfShard(archive, time) : null;
        try {
            end = end != null ? end : new ArchiveReplay(ArchiveFolder.open(path), point).findEnd();
        } catch (ArchiveReplay.OutOfRange e) {
            throw e.forOneGroup();
        }
        if (end.loss() != null
                && (archive == null
                        || RestorePlan.partialFile(archive.home(), archive.name())
                                .notExists())) {
            throw new IOException(end.loss() + ". Add the files of another node, or add BEFORE " + end.time());
        }
        String doubt = end.doubt();
        if (doubt == null) {
            LOG.info("the data from {} has every write that was acknowledged before {}", path, end.time());
        } else {
            LOG.warn("the data from {} {}", path, ArchiveEnd.describeDoubt(doubt));
        }
        return end.position();
    }

    /** Returns where a restore of all groups would end a shard; null for another group, or if that can't be found out. */
    private static @Nullable ArchiveEnd endOfShard(GroupArchive archive, RestorePoint.Time time) {
        try {
            ArchiveFolder home = ArchiveFolder.open(archive.home());
            GroupDirectory directory = ArchivedDirectory.read(home, time);
            return archive.isListed(directory) && directory.shards().shardOf(archive.name()) >= 0
                    ? new RestorePlan(home, time).settleShard(archive.name())
                    : null;
        } catch (IOException e) {
            LOG.warn(
                    "the group '{}' is restored without regard to commands that also reached other groups: {}",
                    archive.name(),
                    IoErrors.describe(e));
            return null;
        }
    }

    /** Whether a group is restored from its archive within the default group's folder. */
    static boolean usesArchive(
            BackupPath home, GroupDirectory directory, GroupRecord group, @Nullable RestorePoint point)
            throws IOException {
        GroupArchive archive = GroupArchive.of(home, group);
        return group.source() == null
                && (group.isReady() || point == null)
                && (archive.isCurrent(directory)
                        || (archive.path().exists()
                                && RestorePlan.partialFile(home, group.name()).exists()));
    }

    /**
     * Returns the first of a group's backups that passes a check: its archive, or else a file {@code NAME.backup}.
     *
     * @return null if the group starts without data
     * @throws IOException if the group has no usable backup; the message says why
     */
    @Nullable
    RestoreSource find(GroupRecord group, SourceCheck check) throws IOException {
        GroupArchive archive = GroupArchive.of(folder, group);
        boolean hasArchive = usesArchive(folder, directory, group, point);
        if (!group.isReady() && !hasArchive) {
            return null; // The group was being created, and had served no client.
        }
        String problem = BackupFolders.describeMissing(archive, group);
        RestoreSource pending = group.source();
        try {
            if (pending != null || hasArchive) {
                RestoreSource source = pending == null ? verifyArchive(archive) : verifyPending(pending);
                check.accept(source);
                return source;
            }
        } catch (IOException e) {
            problem = IoErrors.describe(e);
        }
        BackupSet set = new BackupSet(folder);
        BackupPath single = set.fileOf(group.name());
        if (single.exists()) {
            if (!set.exists()) {
                LOG.warn("restoring the group '{}' from {}, because {}", group.name(), single, problem);
            }
            RestoreSource source = verifyFile(single);
            String mistake = set.describeWrongFile(group.name());
            if (mistake != null) {
                throw new IOException(mistake);
            }
            check.accept(source);
            return source;
        }
        if (folder.resolve(group.name() + ".empty").exists()) {
            LOG.warn("the group '{}' starts without data, as requested, because {}", group.name(), problem);
            return null;
        }
        throw new IOException(problem);
    }

    private RestoreSource verifyArchive(GroupArchive archive) throws IOException {
        RestorePoint.Position end = ends.endOf(archive);
        new ArchiveReplay(ArchiveFolder.list(archive.path()), end).verify();
        return new RestoreSource(archive.path().toString(), end, 0);
    }

    /** A group that was itself being restored has only the backup that it was to be founded from. */
    private static RestoreSource verifyPending(RestoreSource source) throws IOException {
        if (BackupPath.parse(source.path()).notExists()) {
            throw new IOException("it was being restored from " + source.path() + ", which is missing");
        }
        return source.awaiting(0);
    }

    /** Verifies the checksums of a single backup. */
    static RestoreSource verifyFile(BackupPath backup) throws IOException {
        try (Disk.File file = backup.open()) {
            long index =
                    BackupFile.check(file, backup.toString()).info().position().index();
            if (BackupFile.readGroups(file, backup.toString()).isInUse()) {
                throw new IOException(backup + " is a backup of the group 'default'");
            }
            return new RestoreSource(backup.toString(), new RestorePoint.Position(index + 1, 0), 0);
        } catch (CorruptSnapshotException e) {
            throw new IOException(backup + " is damaged, or not a backup (" + e.getMessage() + ")", e);
        }
    }
}
