package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.model.cluster.ConsensusLimits;
import dev.huck.raft.core.model.cluster.DataLossCause;
import dev.huck.raft.core.platform.jvm.ProductionEnvironment;
import dev.huck.raft.core.platform.storage.CorruptSnapshotException;
import dev.huck.raft.core.platform.storage.NodeFile;
import dev.huck.raft.core.platform.storage.NodeRecord;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import dev.huck.raft.core.platform.storage.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Repairs a stopped node's directory by running the same recovery code as a normal start. */
public final class OfflineRecovery implements AutoCloseable {
    private final NodeFile file;
    private final StartupLogRecovery log;

    private OfflineRecovery(NodeFile file, StartupLogRecovery log) {
        this.file = file;
        this.log = log;
    }

    /**
     * Runs the recovery steps of a start: sets damaged files aside, and records whether entries may have been lost.
     *
     * @param environment gives access to the node's directory
     * @return the recovery, which holds the log open until it is closed
     * @throws IOException if the recovery failed; the next start or attempt continues it
     */
    public static OfflineRecovery begin(ProductionEnvironment environment, NodeFile file) throws IOException {
        StartupLogRecovery log = StartupLogRecovery.open(environment, file, Durability.HIGH);
        OfflineRecovery repair = new OfflineRecovery(file, log);
        boolean done = false;
        try {
            repair.run(environment);
            done = true;
            return repair;
        } finally {
            if (!done) {
                log.close();
            }
        }
    }

    private void run(ProductionEnvironment environment) throws IOException {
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

    /**
     * @return the repaired log
     */
    public LogStore store() {
        return log.store();
    }

    /**
     * Syncs the entries written to the log.
     *
     * @throws IOException if the sync failed; the failure is recorded, and the next start does not trust the log
     */
    public void sync() throws IOException {
        log.sync();
    }

    /**
     * @return the repairs that were made, as sentences for the operator
     */
    public List<String> describeRepairs() {
        return log.events().stream().map(OfflineRecovery::describe).toList();
    }

    private static String describe(NodeEvent event) {
        if (event instanceof NodeEvent.LogSetAside setAside) {
            return "The damaged log is kept as " + setAside.name() + ".";
        }
        return event instanceof NodeEvent.LogDamaged damaged
                ? damaged.lost() + " entries are lost here. When the node runs, it gets them back from the others."
                : event.toString();
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
