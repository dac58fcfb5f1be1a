package dev.huck.raft.core.boot;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.host.RealEnvironment;
import dev.huck.raft.core.storage.CorruptSnapshotException;
import dev.huck.raft.core.storage.NodeFile;
import dev.huck.raft.core.storage.NodeRecord;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.storage.SnapshotFiles.SnapshotInfo;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Repairs a stopped node's directory by running the same recovery code as a normal start. */
public final class OfflineStart implements AutoCloseable {
    private final NodeFile file;
    private final StartingLog log;

    private OfflineStart(NodeFile file, StartingLog log) {
        this.file = file;
        this.log = log;
    }

    /**
     * Runs the recovery steps of a start: sets damaged files aside, and records whether entries may have been lost.
     *
     * @param environment gives access to the node's directory
     * @param file the node file
     * @return the recovery, which holds the log open until it is closed
     * @throws IOException if the recovery failed; the next start or attempt continues it
     */
    public static OfflineStart begin(RealEnvironment environment, NodeFile file) throws IOException {
        StartingLog log = StartingLog.open(environment, file, Durability.HIGH);
        OfflineStart repair = new OfflineStart(file, log);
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

    private void run(RealEnvironment environment) throws IOException {
        SnapshotFiles snapshots = SnapshotFiles.open(environment.disk(), Integer.MAX_VALUE);
        NodeRecord record = log.record();
        Loss loss = Boot.loss(record, environment.bootId(), log);
        if (loss != record.loss()) {
            record = record.withLoss(loss);
            file.write(record);
        }
        SnapshotInfo newest = newestWhole(snapshots);
        record = Boot.dropUntrusted(record, file, log, newest);
        Boot.raiseTerm(record, file, newest);
        Boot.recover(log, newest, Limits.DEFAULT);
    }

    /** Sets damaged snapshots aside, and returns the newest intact snapshot; null if there is none. */
    private static @Nullable SnapshotInfo newestWhole(SnapshotFiles snapshots) throws IOException {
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
    public List<String> told() {
        return log.events().stream().map(OfflineStart::sentence).toList();
    }

    private static String sentence(NodeEvent event) {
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
