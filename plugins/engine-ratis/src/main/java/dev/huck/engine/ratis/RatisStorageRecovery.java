package dev.huck.engine.ratis;

import dev.huck.engine.ratis.NodeIdentityFile.JoinMode;
import dev.huck.runtime.backup.RestoreRecord;
import dev.huck.runtime.node.EngineResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/** Prepares the folder of a node or of a replica before Ratis opens the log. */
record RatisStorageRecovery(EngineResources resources) {

    /** Reads the node's identity, or creates it at the node's first start. */
    NodeIdentityFile openIdentity(Path directory, String address) throws IOException {
        if (!NodeIdentityFile.existsIn(directory)) {
            resources.requireNoState();
        }
        long store = resources.environment().random().nextLong() | 1;
        return NodeIdentityFile.open(
                directory,
                new RatisMemberId(store, address, resources.options().id().orElse(address)),
                resources.options().join().isPresent());
    }

    /** Recovers the default group. At a first start, restores a backup and creates a cluster if the options say so. */
    SnapshotStore recoverNode(NodeIdentityFile identity) throws IOException {
        boolean isNew = identity.cluster() == null;
        RestoreRecord restore = new RestoreRecord(resources.environment().disk(), resources.options());
        if (!isNew && resources.options().restore().isPresent()) {
            restore.requireSame();
        }
        SnapshotStore snapshots = openSnapshots(isNew);
        // A node that has accepted an invitation has deleted its log, but still has the state of its old cluster.
        boolean isAboutToJoin = identity.origin() != JoinMode.CREATED
                && snapshots.newest() == null
                && Files.notExists(resources.options().directory().resolve(RatisServer.LOG_FOLDER));
        recoverState(snapshots, isNew || isAboutToJoin, identity.cluster());
        restoreIfRequested(snapshots, isNew);
        if (isNew && resources.options().restore().isPresent()) {
            restore.write();
        }
        if (isNew && resources.options().join().isEmpty()) {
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
        if (isNew && resources.options().restore().isPresent()) {
            resources.restoreAsSnapshot(snapshots);
        }
    }

    private SnapshotStore openSnapshots(boolean isNew) throws IOException {
        if (isNew) {
            // Any existing data was left by an interrupted first start.
            FileUtils.deleteFully(resources.options().directory().resolve(RatisServer.LOG_FOLDER));
            resources.deleteSnapshots();
        }
        return SnapshotStore.open(
                resources.environment().disk(), resources.options().snapshotsKept());
    }

    private void recoverState(SnapshotStore snapshots, boolean isEmpty, @Nullable UUID cluster) throws IOException {
        resources.recoverState(snapshots, isEmpty);
        if (cluster != null) {
            RatisMetadataFiles.recoverConfiguration(resources.options().directory(), cluster);
            new RatisSnapshotStorage(snapshots, resources.options().directory()).resumeImport(cluster);
        }
    }
}
