package dev.huck.runtime.group;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.GroupRestore;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.RestorePoint;
import dev.huck.raft.api.internal.GroupNames;
import dev.huck.runtime.backup.BackupPath;
import dev.huck.runtime.backup.GroupBackupFinder;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.NodeChooser;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.group.directory.RestoreSource;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.group.placement.DirectoryClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Checks an operator's request to restore one group into the running cluster, and builds the directory's change. */
final class GroupRestoreAdmin {
    private final GroupNode node;
    private final DirectoryClient directory;
    private final ReplicaFolders folders;
    private final Executor folderThread;

    /** @param folderThread may block */
    GroupRestoreAdmin(GroupNode node, DirectoryClient directory, ReplicaFolders folders, Executor folderThread) {
        this.folders = folders;
        this.node = node;
        this.directory = directory;
        this.folderThread = folderThread;
    }

    /**
     * Returns the change after which this node, which can read the backup, founds the group again.
     *
     * @param responding the ids of the nodes that respond
     */
    CompletionStage<Command> plan(GroupDirectory current, String name, GroupRestore restore, List<String> responding) {
        NodeStatus status = directory.cluster().status();
        check(current, name, restore, responding, status);
        BackupPath backup = restore.backup().map(BackupPath::of).orElse(null);
        if (backup == null) {
            GroupRecord group = GroupAdmin.existing(current, name);
            return CompletableFuture.completedFuture(change(current, group, group.id(), null, responding));
        }
        return directory
                .onThread(CompletableFuture.supplyAsync(
                        () -> find(
                                backup, name, current.shards(), restore.point().orElse(null), status.clusterId()),
                        folderThread))
                .thenApply(found -> change(current, name, backup, found, responding));
    }

    private void check(
            GroupDirectory current, String name, GroupRestore restore, List<String> responding, NodeStatus status) {
        if (name.equals(Groups.DEFAULT)) {
            throw new HuckException.Rejected(
                    "ERR the group 'default' can be restored only into a new cluster, with --restore");
        }
        if (!GroupNames.isValid(name)) {
            throw new HuckException.Rejected("ERR the name of a group must have " + GroupNames.RULE);
        }
        if (current.drained().contains(status.id())) {
            throw new HuckException.Rejected(
                    "ERR this node would load the group, but is drained: send the command to another node");
        }
        GroupRecord group = current.group(name);
        if (group != null && !restore.replaces() && mayServe(group, responding)) {
            throw new HuckException.Rejected("ERR the group '" + name
                    + "' still has a quorum, and a restore would discard its data: add REPLACE if you want that");
        }
    }

    /** A replica that has lost its folder is still a member of its group, until a quorum has removed it. */
    private static boolean mayServe(GroupRecord group, List<String> responding) {
        long lost = group.replicas().stream()
                .filter(replica -> replica.state() == ReplicaRecord.State.LOST)
                .count();
        return 2 * group.voters().stream().filter(responding::contains).count()
                > group.voters().size() + lost;
    }

    private GroupBackupFinder.FoundBackup find(
            BackupPath backup, String name, ShardTable shards, @Nullable RestorePoint point, long cluster) {
        try {
            GroupBackupFinder.FoundBackup found = GroupBackupFinder.find(backup, name, point, cluster);
            if (shards.shardOf(name) >= 0) {
                if (found.group() != null && found.shards() != shards.count()) {
                    throw new IOException(
                            "its cluster had " + found.shards() + " shards, and this one has " + shards.count());
                }
                // Only the directory of groups vouches for an archive. The founder's check would come after the shard
                // is replaced.
                if (found.group() == null
                        || !BackupPath.parse(found.source().path()).isDirectory()) {
                    folders.verifyShard(name, shards, found.source());
                }
            }
            return found;
        } catch (IOException | HuckException.StartFailed e) {
            throw refused(name, backup, IoErrors.describe(e));
        }
    }

    private Command change(
            GroupDirectory current,
            String name,
            BackupPath backup,
            GroupBackupFinder.FoundBackup found,
            List<String> responding) {
        GroupRecord present = current.group(name);
        GroupRecord saved = found.group();
        GroupRecord group = present == null ? saved : present;
        if (group == null) {
            throw refused(
                    name,
                    backup,
                    "a group's own file or folder does not name its kind: create the group, and add REPLACE");
        }
        if (saved != null && !saved.kind().equals(group.kind())) {
            throw refused(name, backup, "there it is of the kind '" + saved.kind() + "': drop the group first");
        }
        return change(current, group, present == null ? 0 : present.id(), found.source(), responding);
    }

    private Command change(
            GroupDirectory current,
            GroupRecord group,
            long formerId,
            @Nullable RestoreSource source,
            List<String> responding) {
        if (node.kind(group.kind()) == null) {
            throw new HuckException.Rejected(node.unknownKind(group.kind()));
        }
        int limit = node.engine().maxReplicasPerNode();
        String self = directory.cluster().status().id();
        List<String> candidates = responding.stream()
                .filter(id -> !current.drained().contains(id))
                .filter(id ->
                        group.nodes().contains(id) || current.replicaCounts().getOrDefault(id, 0) < limit)
                .toList();
        if (!candidates.contains(self)) {
            throw new HuckException.Rejected("ERR this node would load the group, but already has " + limit
                    + " replicas, which is the limit of this engine: send the command to another node");
        }
        return DirectoryCommands.restore(
                group,
                formerId,
                source,
                new NodeChooser(current, group.name()).extend(List.of(self), candidates, group.wantedReplicas()));
    }

    private static HuckException refused(String name, BackupPath backup, String why) {
        return new HuckException.Rejected("ERR the group '" + name + "' can't be restored from " + backup + ": " + why);
    }
}
