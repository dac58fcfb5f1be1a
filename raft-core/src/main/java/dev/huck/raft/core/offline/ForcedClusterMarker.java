package dev.huck.raft.core.offline;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.replica.recovery.StartupLogRecovery;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.ReplicaIdentity;
import dev.huck.runtime.logging.AuditLog;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The empty file {@code node.forced}, which makes the first start after {@link ForceNewCluster} append the command of
 * {@link Machine#afterBackup} to the log. The offline tool can't append that command, as it has no state machine.
 */
public final class ForcedClusterMarker {
    private static final String NAME = "node.forced";

    private ForcedClusterMarker() {}

    static void create(Disk disk) throws IOException {
        try (Disk.File file = disk.open(NAME)) {
            file.force();
        }
        disk.forceFolder("");
    }

    /**
     * If the marker exists, appends the state machine's first command after the forced configuration, and then deletes
     * the marker. A start that follows a crash between the two steps appends nothing, because the log no longer ends
     * with that configuration.
     *
     * @param log the log of a node that has not started yet
     * @param storeId the id of this node's directory
     * @throws HuckException.StartFailed if the state machine can't read the newest snapshot
     */
    public static void appendFirstCommandIfMarked(
            NodeEnvironment environment,
            StartupLogRecovery log,
            SnapshotStore snapshots,
            long storeId,
            MachineSource machines)
            throws IOException {
        Disk disk = environment.disk();
        if (!disk.list("").contains(NAME)) {
            return;
        }
        LogEntry forced = lastEntry(log.store())
                .filter(entry -> namesOnlyMember(entry, storeId))
                .orElse(null);
        SnapshotInfo newest = snapshots.newest();
        if (forced != null && newest != null && newest.position().index() >= forced.index()) {
            throw new HuckException.StartFailed(
                    "ERR the state on disk has entries up to "
                            + newest.position().index()
                            + ", which is more than the log had: run huck-log force-config once more",
                    null);
        }
        Command first = forced == null
                ? null
                : loadNewestSnapshot(snapshots, machines).afterBackup().orElse(null);
        if (forced != null && first != null) {
            long stamp = Math.max(environment.wallNanos(), LogEntryCodec.stamp(forced.payload()) + 1);
            byte[] payload = LogEntryCodec.commands(stamp, environment.random().nextLong(), List.of(first));
            LogEntryCodec.withLead(
                    payload, LogEntryCodec.lead(forced.payload()) == 0 ? 0 : stamp - environment.wallNanos());
            log.store().append(List.of(new LogEntry(forced.index() + 1, forced.term(), payload)));
        }
        log.sync();
        if (forced != null) {
            ReplicaIdentity replica = environment.replica();
            AuditLog.writeForcedConfiguration(replica == null ? Groups.DEFAULT : replica.group());
        }
        disk.delete(NAME);
        disk.forceFolder("");
    }

    private static Optional<LogEntry> lastEntry(LogStore store) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        if (store.last().index() > store.base().index()) {
            store.read(store.last().index(), entries::add);
        }
        return entries.stream().findFirst();
    }

    private static boolean namesOnlyMember(LogEntry entry, long storeId) {
        return LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION
                && LogEntryCodec.configuration(entry.index(), entry.payload()).members().stream()
                        .map(Member::storeId)
                        .toList()
                        .equals(List.of(storeId));
    }

    /** Returns a state machine that has loaded the newest intact snapshot; an empty one if there is no snapshot. */
    private static Machine loadNewestSnapshot(SnapshotStore snapshots, MachineSource machines) {
        if (machines.disk() != null) {
            return machines.get();
        }
        for (SnapshotInfo info : snapshots.all()) {
            Machine machine = machines.get();
            try {
                snapshots.restore(info, in -> {
                    ReplicatedClientState.read(in);
                    machine.restore(in);
                });
                return machine;
            } catch (CorruptSnapshotException e) {
                // Try the previous snapshot. The rest of the start reports the damage, and sets the file aside.
            } catch (IOException | RuntimeException e) {
                throw IncompatibleProgramException.unreadableSnapshot(e);
            }
        }
        return machines.get();
    }
}
