package dev.huck.raft.core.backup;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.RestorePoint;
import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.model.group.GroupRecord;
import dev.huck.raft.core.platform.env.Disk;
import dev.huck.raft.core.platform.jvm.FileSystemDisk;
import dev.huck.raft.core.platform.jvm.IoErrors;
import dev.huck.raft.core.platform.jvm.ProductionEnvironment;
import dev.huck.raft.core.platform.logging.EngineLogger;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import dev.huck.raft.core.server.machine.MachineSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Prepares the restore of the groups that the default group's backup lists. Each group's backup is checked and stored in
 * {@link RestoredGroupFiles} before the engine restores the default group, so a refusal or a crash leaves no cluster with a group
 * missing.
 */
final class GroupRestorer {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final RestoreInput input;
    private final Options options;
    private final Path scratch;
    private final @Nullable Path folder;
    private final RestoredGroupFiles files;
    private final Set<String> emptied = new TreeSet<>();
    private boolean isPointFound;

    /**
     * @param scratch a folder that the caller deletes
     * @param folder the default group's archive, or a {@link BackupSet}; null if a single file is restored
     */
    GroupRestorer(RestoreInput input, Path scratch, @Nullable Path folder) {
        this.input = input;
        this.options = input.options();
        this.scratch = scratch;
        this.folder = folder;
        this.files = new RestoredGroupFiles(options.directory());
    }

    /**
     * Returns the file from which the engine restores the default group. Its directory gives each group one new replica, on
     * this node.
     *
     * @param backup the default group's backup
     * @param reachesPoint false if the default group's archive ends before {@link Options#restoreBefore}
     * @throws HuckException.StartFailed if a group can't be restored
     */
    Path prepare(Path backup, boolean reachesPoint) throws IOException {
        isPointFound = reachesPoint;
        BackupSource source = new BackupSource(backup);
        GroupDirectory old = source.groups();
        String node = options.id().orElse(input.address());
        files.delete();
        if (folder != null) {
            prepareGroups(folder, old, old.restoredOn(node, Set.of()));
        } else if (!old.groups().isEmpty()) {
            throw refused("it has only the group 'default', but its cluster also had "
                    + String.join(", ", old.groups().keySet())
                    + ". Restore a folder that RAFT GROUP BACKUP or --backup-dir has written, or a folder with this file as"
                    + " default.backup and a file NAME.backup for each other group");
        }
        if (!old.isInUse()) {
            return backup;
        }
        GroupDirectory restored = old.restoredOn(node, emptied);
        Path rewritten = scratch.resolve("rewritten");
        try (Disk.File file = source.open();
                FileSystemDisk disk = new FileSystemDisk(rewritten);
                SnapshotStore store = SnapshotStore.open(disk, 1)) {
            return rewritten.resolve(
                    source.check(file).copyWithGroups(restored, store).name());
        }
    }

    private void prepareGroups(Path from, GroupDirectory old, GroupDirectory restored) throws IOException {
        RestorePoint point = options.restoreBefore().orElse(null);
        if (point instanceof RestorePoint.Position && !old.groups().isEmpty()) {
            throw refused("its cluster had several groups, and a position belongs to one group's log: give"
                    + " --restore-before the time that huck-log commands prints");
        }
        for (GroupArchive archive : GroupArchive.all(from)) {
            if (point == null && archive.id() >= old.nextId()) {
                throw refused("the archive of the group 'default' ends before the group '" + archive.name()
                        + "' was created. Add the files of another node, or move " + archive.root() + " away");
            }
        }
        List<String> problems = new ArrayList<>();
        for (GroupRecord group : restored.groups().values()) {
            String problem = prepareGroup(
                    from,
                    old,
                    Objects.requireNonNull(old.group(group.name())),
                    group.replicas().get(0).number());
            if (problem != null) {
                problems.add("the group '" + group.name() + "': " + problem);
            }
        }
        if (!problems.isEmpty()) {
            throw refused(String.join("; ", problems) + ". Instead, you can put any backup of such a group into " + from
                    + " as NAME.backup, or create an empty file NAME.empty there to start the group without data");
        }
        if (!isPointFound && !reachesAnyGroup(from, point)) {
            throw refused(
                    point + " is after the end of every group's archive; omit --restore-before to restore all of it");
        }
    }

    /** Also asks the groups that were created after the point, which are not replayed. */
    private static boolean reachesAnyGroup(Path from, @Nullable RestorePoint point) throws IOException {
        for (GroupArchive archive : GroupArchive.all(from)) {
            if (point instanceof RestorePoint.Time time
                    && ArchiveReplay.hasBackupFrom(ArchiveFolder.list(archive.path()), time)) {
                return true;
            }
        }
        return false;
    }

    /** Stores a group's backup for the replica with a number. Returns why that is impossible; null on success. */
    private @Nullable String prepareGroup(Path from, GroupDirectory old, GroupRecord group, long replica)
            throws IOException {
        Supplier<? extends Machine> kind = group.kind().equals(Groups.DEFAULT)
                ? input.machines().supplier()
                : options.kinds().get(group.kind());
        if (kind == null) {
            throw refused("the group '" + group.name() + "' is of the kind '" + group.kind()
                    + "', which this program lacks: restore it with the program that wrote it");
        }
        GroupArchive archive = GroupArchive.of(from, group);
        boolean hasArchive = archive.isCurrent(old);
        if (!group.isReady() && (!hasArchive || options.restoreBefore().isPresent())) {
            emptied.add(group.name()); // The group was being created, and had served no client.
            return null;
        }
        Path single = new BackupSet(from).fileOf(group.name());
        String problem = BackupFolders.describeMissing(archive, group);
        if (hasArchive) {
            problem = store(kind, replica, (machines, work) -> replay(archive, machines, work));
        }
        if (problem != null && Files.exists(single)) {
            if (!new BackupSet(from).exists()) {
                LOG.warn("restoring the group '{}' from {}, because {}", group.name(), single, problem);
            }
            return store(kind, replica, (machines, work) -> check(single, machines));
        }
        if (problem != null && Files.exists(from.resolve(group.name() + ".empty"))) {
            LOG.warn("the group '{}' starts without data, as requested, because {}", group.name(), problem);
            emptied.add(group.name());
            return null;
        }
        return problem;
    }

    /** Produces a backup file that a state machine has read. */
    private interface BackupLoader {
        Path load(MachineSource machines, Path work) throws IOException;
    }

    /** Returns why the backup can't be used; null once it is stored. */
    private @Nullable String store(Supplier<? extends Machine> kind, long replica, BackupLoader loader)
            throws IOException {
        Path work = scratch.resolve("group");
        Path backup;
        FileSystemDisk.deleteAll(work);
        try (ProductionEnvironment environment = new ProductionEnvironment(
                        Options.builder().directory(work).build(), cause -> {});
                MachineSource machines = MachineSource.open(kind, environment)) {
            backup = loader.load(machines, work.resolve("replayed"));
        } catch (IOException e) {
            return IoErrors.describe(e);
        } catch (HuckException.StartFailed e) {
            return String.valueOf(e.getMessage()).replaceFirst("^ERR ", "");
        }
        files.add(replica, backup);
        return null;
    }

    private Path replay(GroupArchive archive, MachineSource machines, Path work) throws IOException {
        ArchiveReplay replay = new ArchiveReplay(
                        ArchiveFolder.list(archive.path()),
                        options.restoreBefore().orElse(null))
                .allowEarlierEnd();
        Path backup = input.run(replay, machines, work);
        isPointFound |= replay.isPointFound();
        return backup;
    }

    private static Path check(Path backup, MachineSource machines) throws IOException {
        BackupSource source = new BackupSource(backup);
        if (source.groups().isInUse()) {
            throw new IOException(backup + " is a backup of the group 'default'");
        }
        try (Disk.File file = source.open()) {
            source.loadIntoMachine(source.check(file), machines.getEmpty());
        }
        return backup;
    }

    private HuckException refused(String why) {
        return new BackupSource(options.restore().orElseThrow()).refused(why);
    }
}
