package dev.huck.runtime.backup;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.RestoreSource;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.logging.EngineLogger;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Prepares the restore of the groups that the default group's backup lists. Each group's backup is verified before the engine
 * restores the default group, so a refusal leaves no cluster with a group missing. A node that restores alone also stores the
 * backups in {@link RestoredGroupFiles}; otherwise the directory names them, and each group's founder loads its own.
 */
final class GroupRestorer {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final RestoreInput input;
    private final Options options;
    private final @Nullable BackupPath folder;
    private final RestoredGroupFiles files;
    private final Set<String> emptied = new TreeSet<>();
    private final Map<String, RestoreSource> sources = new TreeMap<>();
    private final @Nullable RestorePlan plan;

    /**
     * @param folder the default group's archive, or a {@link BackupSet}; null if a single file is restored
     * @param plan null unless the folder is an archive
     */
    GroupRestorer(RestoreInput input, @Nullable BackupPath folder, @Nullable RestorePlan plan) {
        this.plan = plan;
        this.input = input;
        this.options = input.options();
        this.folder = folder;
        this.files = new RestoredGroupFiles(options.directory());
    }

    /**
     * Returns the backup from which the engine restores the default group. Its directory gives each group one new replica, on
     * this node.
     *
     * @param backup the default group's backup
     * @throws HuckException.StartFailed if a group can't be restored
     */
    PreparedBackup prepare(BackupPath backup) throws IOException {
        BackupSource source = new BackupSource(backup);
        GroupDirectory old = source.groups();
        String node = options.id().orElse(input.address());
        files.delete();
        if (folder != null) {
            prepareGroups(folder, old, old.restoredOn(node, Set.of(), Map.of()));
        } else if (!old.groups().isEmpty()) {
            throw refused("it has only the group 'default', but its cluster also had "
                    + String.join(", ", old.groups().keySet())
                    + ". Restore a folder that RAFT GROUP BACKUP or --backup-dir has written, or a folder with this file as"
                    + " default.backup and a file NAME.backup for each other group");
        }
        if (!sources.isEmpty()) {
            LOG.info(
                    "the groups are restored once the cluster has {} nodes, or after RAFT GROUP REBALANCE",
                    options.restoreNodes());
        }
        return new PreparedBackup(
                source, old.isInUse() ? old.restoredOn(node, emptied, sources) : old, !options.restoreRelease());
    }

    private void prepareGroups(BackupPath from, GroupDirectory old, GroupDirectory restored) throws IOException {
        RestorePoint point = plan == null ? null : plan.point();
        if (point instanceof RestorePoint.Position && !old.groups().isEmpty()) {
            throw refused("its cluster had several groups, and a position belongs to one group's log: give"
                    + " --restore-before the time that huck-log commands prints");
        }
        for (GroupArchive archive : GroupArchive.all(from)) {
            if (point == null
                    && archive.id() >= old.nextId()
                    && RestorePlan.partialFile(from, Groups.DEFAULT).notExists()) {
                throw refused("the archive of the group 'default' ends before the group '" + archive.name()
                        + "' was created. Add the files of another node, or move " + archive.root() + " away");
            }
        }
        List<String> problems = new ArrayList<>();
        GroupBackupFinder finder = new GroupBackupFinder(
                from, old, point, group -> Objects.requireNonNull(plan).endOf(group.name()));
        int done = 0;
        for (GroupRecord group : restored.groups().values()) {
            LOG.info(
                    "checking the backup of the group '{}', {} of {}",
                    group.name(),
                    ++done,
                    old.groups().size());
            try {
                prepareGroup(
                        finder,
                        old.shards(),
                        Objects.requireNonNull(old.group(group.name())),
                        group.replicas().get(0).number());
            } catch (IOException e) {
                problems.add("the group '" + group.name() + "': " + IoErrors.describe(e));
            }
        }

        if (!problems.isEmpty()) {
            throw refused(String.join("; ", problems) + ". Instead, you can put any backup of such a group into " + from
                    + " as NAME.backup, or create an empty file NAME.empty there to start the group without data");
        }
    }

    /** Verifies a group's backup, and stores it for the replica with a number if this node restores alone. */
    private void prepareGroup(GroupBackupFinder finder, ShardTable shards, GroupRecord group, long replica)
            throws IOException {
        Supplier<? extends Machine> kind = group.kind().equals(Groups.DEFAULT)
                ? input.machines().supplier()
                : options.kinds().get(group.kind());
        if (kind == null) {
            throw refused("the group '" + group.name() + "' is of the kind '" + group.kind()
                    + "', which this program lacks: restore it with the program that wrote it");
        }
        GroupBackupLoader loader = new GroupBackupLoader(options, input.nodeCommands(), () -> false);
        RestoreSource source = finder.find(group, found -> {
            if (options.restoreNodes() == 1) {
                loader.load(group.name(), shards, found, kind, replica);
            }
        });
        if (source == null) {
            emptied.add(group.name());
        } else if (options.restoreNodes() > 1) {
            sources.put(group.name(), source.awaiting(options.restoreNodes()));
        }
    }

    private HuckException refused(String why) {
        return new BackupSource(BackupPath.of(options.restore().orElseThrow())).refused(why);
    }
}
