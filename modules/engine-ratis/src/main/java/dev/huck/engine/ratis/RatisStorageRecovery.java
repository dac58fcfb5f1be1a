package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.model.group.GroupDirectory;
import dev.huck.raft.core.node.ClientServingComponents;
import dev.huck.raft.core.platform.env.NodeEnvironment;
import dev.huck.raft.core.platform.jvm.FileSystemDisk;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import dev.huck.raft.core.server.machine.DiskStateKeeper;
import dev.huck.raft.core.server.machine.MachineSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Prepares the folder of a node or of a replica before Ratis opens the log. */
record RatisStorageRecovery(NodeEnvironment environment, Options options, Transport transport, MachineSource machines) {

    /** Reads the node's identity, or creates it at the node's first start. */
    NodeIdentityFile openIdentity(Path directory, String address) throws IOException {
        DiskStateKeeper state = machines.disk();
        if (state != null && !NodeIdentityFile.existsIn(directory)) {
            state.requireNoState();
        }
        long store = environment.random().nextLong() | 1;
        return NodeIdentityFile.open(
                directory, new RatisMemberId(store, address, options.id().orElse(address)));
    }

    /** Recovers the default group. At a first start, restores a backup and creates a cluster if the options say so. */
    SnapshotStore recoverNode(NodeIdentityFile identity) throws IOException {
        if (identity.hasGroups() && options.protocolMax() != 0 && options.protocolMax() < GroupDirectory.MIN_PROTOCOL) {
            throw new HuckException.StartFailed(
                    "ERR this node's cluster has groups, which need protocol " + GroupDirectory.MIN_PROTOCOL
                            + ": omit --protocol-max",
                    null);
        }
        boolean isNew = identity.cluster() == null;
        SnapshotStore snapshots = openSnapshots(isNew);
        // A node that has accepted an invitation has deleted its log, but still has the state of its old cluster.
        boolean isAboutToJoin = identity.origin() != JoinMode.CREATED
                && snapshots.newest() == null
                && Files.notExists(options.directory().resolve(RatisServer.LOG_FOLDER));
        recoverState(snapshots, isNew || isAboutToJoin, identity.cluster());
        restoreIfRequested(snapshots, isNew);
        if (isNew && options.join().isEmpty()) {
            identity.setCluster(UUID.randomUUID(), JoinMode.CREATED);
        }
        return snapshots;
    }

    SnapshotStore recoverReplica(ReplicaIdentityFile identity, boolean isNew) throws IOException {
        SnapshotStore snapshots = openSnapshots(isNew);
        recoverState(snapshots, isNew, identity.cluster());
        restoreIfRequested(snapshots, isNew);
        return snapshots;
    }

    private void restoreIfRequested(SnapshotStore snapshots, boolean isNew) throws IOException {
        if (isNew && options.restore().isPresent()) {
            ClientServingComponents.restoreInput(environment, options, transport, machines)
                    .restoreWith(file -> RatisBackupRestorer.restore(file, snapshots, machines));
        }
    }

    private SnapshotStore openSnapshots(boolean isNew) throws IOException {
        FileSystemDisk disk = (FileSystemDisk) environment.disk();
        if (isNew) {
            // Any existing data was left by an interrupted first start.
            disk.deleteFolder(RatisServer.LOG_FOLDER);
            disk.deleteFolder("snapshots");
        }
        return SnapshotStore.open(disk, options.snapshotsKept());
    }

    private void recoverState(SnapshotStore snapshots, boolean isEmpty, @Nullable UUID cluster) throws IOException {
        DiskStateKeeper state = machines.disk();
        if (state != null) {
            state.recover(snapshots, isEmpty);
        }
        if (cluster != null) {
            new RatisSnapshotStorage(snapshots, options.directory()).resumeImport(cluster);
        }
    }
}
