package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.Durability;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Repairs a stopped node's directory by running the same recovery code as a normal start. */
public final class OfflineRecovery {
    private OfflineRecovery() {}

    /**
     * Runs the recovery steps of a start: sets damaged files aside, and records whether entries may have been lost.
     *
     * @param environment gives access to the node's directory
     * @return the repaired log, which the caller closes
     * @throws IOException if the recovery failed; the next start or attempt continues it
     */
    public static StartupLogRecovery open(ProductionEnvironment environment, NodeFile file) throws IOException {
        StartupLogRecovery log = StartupLogRecovery.open(environment, file, Durability.HIGH);
        boolean done = false;
        try {
            repair(environment, file, log);
            done = true;
            return log;
        } finally {
            if (!done) {
                log.close();
            }
        }
    }

    private static void repair(ProductionEnvironment environment, NodeFile file, StartupLogRecovery log)
            throws IOException {
        SnapshotStore snapshots = SnapshotStore.open(environment.disk(), Integer.MAX_VALUE);
        NodeRecord record = log.record();
        DataLossCause loss = NodeStartup.detectLoss(record, environment.bootId(), log);
        if (loss != record.loss()) {
            record = record.withLoss(loss);
            file.write(record);
        }
        SnapshotInfo newest = newestIntactSnapshot(snapshots);
        record = NodeStartup.dropUntrusted(record, file, log, newest);
        NodeStartup.raiseTerm(record, file, newest);
        NodeStartup.recover(log, newest, ConsensusLimits.DEFAULT);
    }

    /** Sets damaged snapshots aside, and returns the newest intact snapshot; null if there is none. */
    private static @Nullable SnapshotInfo newestIntactSnapshot(SnapshotStore snapshots) throws IOException {
        for (SnapshotInfo info : snapshots.all()) {
            try {
                snapshots.restore(info, in -> {});
            } catch (CorruptSnapshotException e) {
                snapshots.discardBad(info);
            }
        }
        return snapshots.newest();
    }
}
