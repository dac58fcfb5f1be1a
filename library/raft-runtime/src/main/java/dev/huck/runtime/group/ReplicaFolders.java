package dev.huck.runtime.group;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.admin.MembershipChange;
import dev.huck.runtime.apply.PublishedGroupDirectory;
import dev.huck.runtime.backup.GroupBackupLoader;
import dev.huck.runtime.backup.RestoredGroupFiles;
import dev.huck.runtime.cluster.Configuration.Settings;
import dev.huck.runtime.connection.GroupContext;
import dev.huck.runtime.coverage.CoverageMark;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.engine.ClusterHealthSource;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.group.directory.GroupRecord;
import dev.huck.runtime.group.directory.RestoreSource;
import dev.huck.runtime.group.directory.ShardTable;
import dev.huck.runtime.group.env.ReplicaEnvironment;
import dev.huck.runtime.group.env.SharedThreadPools;
import dev.huck.runtime.storage.ReplicaFile;
import dev.huck.runtime.user.Authenticator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens and deletes the folders of a node's replicas. The methods block, so they have a thread of their own. */
final class ReplicaFolders {
    /** A replica that has been started. */
    record OpenedReplica(ReplicaIdentity identity, RunningReplica replica, ReplicaEnvironment environment) {}

    private final GroupNode node;
    private final SharedThreadPools pools;
    private final Groups groups;
    private final RestoredGroupFiles backups;
    private final GroupBackupLoader loader;
    private volatile boolean isLoadingCancelled;

    ReplicaFolders(GroupNode node, SharedThreadPools pools, Groups groups) {
        this.node = node;
        this.pools = pools;
        this.groups = groups;
        this.backups = new RestoredGroupFiles(node.options().directory());
        this.loader = new GroupBackupLoader(
                node.options(),
                machine -> command ->
                        node.home().context().commands().lookUp(command).spec(),
                () -> isLoadingCancelled);
    }

    /**
     * Starts the replica in a folder, which is created if it is missing.
     *
     * @param expected the replica according to the directory of groups; null if the directory is not known yet
     * @param unclaimedIn see {@link ReplicaSetup#unclaimedIn}
     * @return null if the replica can't start until the directory is known, or has lost its log
     */
    @Nullable
    OpenedReplica open(String name, @Nullable ReplicaIdentity expected, @Nullable GroupRecord unclaimedIn)
            throws IOException {
        if (expected != null) {
            requireKind(expected);
        }
        NodeEnvironment folder = node.environment().openReplicaFolder(name);
        NodeEnvironment toClose = folder;
        try {
            ReplicaIdentity identity = ReplicaFile.read(folder.disk());
            if (expected != null && unclaimedIn != null) {
                prepareBackup(unclaimedIn, expected, identity == null);
            }
            if (identity == null || !identity.folder().equals(name)) {
                if (expected == null) {
                    return null;
                }
                identity = expected;
                ReplicaFile.write(folder.disk(), identity);
            }
            Options options = options(identity);
            Path backup = backups.fileOf(identity.number());
            if (Files.exists(backup)) {
                // The replica's file does not name it as the founder, so it can't found the group without the backup.
                identity = identity.asFounder();
                // Only the default group has a hold, which covers all groups.
                options =
                        options.toBuilder().restore(backup).restoreRelease(true).build();
            }
            if (expected == null && identity.isFounder() && node.engine().wouldStoreSettings(folder.disk())) {
                // A crash has interrupted the founding. The cluster's settings are known only with the directory.
                CoverageMark.GROUP_FOUNDING_INTERRUPTED.reach();
                return null;
            }
            GroupDirectory directory = node.home().runner().directory().get();
            ReplicaEnvironment environment = new ReplicaEnvironment(
                    node.resources(),
                    folder,
                    identity,
                    pools,
                    node.home().node()::status,
                    node.home().runner().persistence()::recordedSchema,
                    directory.formerLease(identity.group()),
                    unclaimedIn != null
                                    && (unclaimedIn.isRestoring()
                                            || directory.mayBeRecreated(
                                                    unclaimedIn,
                                                    node.home().runner().appliedTerm()))
                            ? node.home().runner().appliedStamp()
                            : 0);
            toClose = environment;
            RunningReplica replica = node.engine()
                    .open(new ReplicaSetup(
                            environment,
                            options,
                            folder.machines(requireKind(identity)),
                            node.resources(),
                            new ReplicaContext(identity.group()),
                            unclaimedIn == null ? null : ReplicaSetup.KnownGroup.of(unclaimedIn)));
            if (replica == null) {
                return null;
            }
            toClose = null;
            return new OpenedReplica(identity, replica, environment);
        } finally {
            if (toClose != null) {
                toClose.close();
            }
        }
    }

    /** Gives the founder of a restored group its backup, and deletes any file that an abandoned restore has left for a new folder. */
    private void prepareBackup(GroupRecord group, ReplicaIdentity replica, boolean isNewFolder) throws IOException {
        long number = replica.number();
        RestoreSource source = group.source();
        if (!group.isRestoring() || group.replicas().get(0).number() != number) {
            backups.delete(number);
        } else if (source != null && (isNewFolder || Files.notExists(backups.fileOf(number)))) {
            backups.delete(number);
            try {
                loader.load(
                        group.name(),
                        node.home().runner().directory().get().shards(),
                        source,
                        requireKind(replica),
                        number);
            } catch (IOException e) {
                throw new HuckException.StartFailed(
                        "ERR the backup of the group '" + group.name() + "' can't be loaded: " + IoErrors.describe(e),
                        e);
            }
        } else if (Files.notExists(backups.fileOf(number))) {
            throw new HuckException.StartFailed(
                    "ERR the group's backup " + backups.fileOf(number) + " has vanished: use RAFT GROUP RESTORE", null);
        }
    }

    /** Checks that a backup is that of a shard, by loading it. */
    void verifyShard(String name, ShardTable shards, RestoreSource source) throws IOException {
        loader.verify(name, shards, source, node.machine());
    }

    /** Ends the loading of backups, because the node stops. Thread-safe. */
    void cancelLoading() {
        isLoadingCancelled = true;
    }

    private Supplier<? extends Machine> requireKind(ReplicaIdentity identity) {
        Supplier<? extends Machine> machine = node.kind(identity.kind());
        if (machine == null) {
            throw new HuckException.StartFailed(node.unknownKind(identity.kind()), null);
        }
        return machine;
    }

    private Options options(ReplicaIdentity identity) {
        PublishedGroupDirectory directory = node.home().runner().directory();
        return ReplicaOptions.of(
                node.options(),
                node.home().node().status().id(),
                node.home().node().address(),
                identity,
                directory.get().isInUse() ? directory.settings() : Settings.of(node.options()));
    }

    /**
     * Deletes a folder that is not open. A folder from before a forced configuration may have the only copy of some writes, and
     * is renamed instead.
     *
     * @param isSuperseded whether another replica of the group was forced to continue without this one
     * @return the folder's new path; null if the folder was deleted
     */
    @Nullable
    String remove(String name, boolean isSuperseded) throws IOException {
        boolean isKept = isSuperseded;
        try (NodeEnvironment folder = node.environment().openReplicaFolder(name)) {
            ReplicaIdentity identity = ReplicaFile.read(folder.disk());
            // Ratis reports no cluster id while its term changes, or after its node was removed.
            long home = node.home().node().status().clusterId();
            isKept |=
                    identity != null && home != 0 && identity.homeClusterId() != 0 && identity.homeClusterId() != home;
            if (!isKept) {
                ReplicaFile.delete(folder.disk());
            }
        } catch (HuckException.StartFailed unrecognized) {
            // An interrupted deletion has left a folder that no start would open either.
        }
        if (isKept) {
            return node.environment().setReplicaFolderAside(name);
        }
        node.environment().deleteReplicaFolder(name);
        return null;
    }

    /** Deletes the backups of a restore, once no group needs them. */
    void deleteRestoredBackups() throws IOException {
        backups.delete();
    }

    /** Gives a replica the users and the groups of its node. */
    private final class ReplicaContext implements GroupContext {
        private final String name;

        ReplicaContext(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean isShard() {
            return node.home().runner().directory().get().shards().shardOf(name) >= 0;
        }

        @Override
        public Authenticator sharedAuthenticator() {
            return node.home().context().authenticator();
        }

        @Override
        public Groups groups() {
            return groups;
        }

        @Override
        public ClusterHealthSource health() {
            return node.home().context().group().health();
        }

        @Override
        public String refusal(MembershipChange change) {
            return "ERR the cluster chooses the members of the group '" + name
                    + "': use RAFT GROUP PLACE, or select the group 'default' to change the cluster's nodes";
        }
    }
}
