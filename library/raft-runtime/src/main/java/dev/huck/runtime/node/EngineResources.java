package dev.huck.runtime.node;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.Transport;
import dev.huck.runtime.backup.BackupSource;
import dev.huck.runtime.backup.RestoreInput;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.VersionLimit;
import dev.huck.runtime.disk.ReadOnlyDisk;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.group.ReplicaSetup;
import dev.huck.runtime.machine.DiskStateKeeper;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.process.TableStores;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What every engine opens for a group before it opens its log, and the steps of a start that do not depend on the log.
 */
public record EngineResources(
        NodeEnvironment environment, Options options, Transport transport, MachineSource machines) {

    /** Creates the first state machine, and opens it if its state is on disk. */
    public static EngineResources open(
            NodeEnvironment environment, Options options, Transport transport, Supplier<? extends Machine> supplier)
            throws IOException {
        MachineSource machines = MachineSource.open(supplier, environment);
        if (environment.replica() == null
                && options.kinds().isEmpty()
                && (machines.disk() == null || machines.hasOwnStore())
                && TableStores.chosenBy(options).isPresent()) {
            machines.close();
            throw new HuckException.StartFailed(
                    "ERR a table store keeps the tables of a typed service, and this program has no Table: remove the option",
                    null);
        }
        return new EngineResources(environment, options, transport, machines);
    }

    /** Verifies a snapshot file of another node, and adds a copy to the snapshots. */
    public static SnapshotStore.SnapshotInfo importSnapshot(Path path, SnapshotStore to) throws IOException {
        try (Disk.File file = ReadOnlyDisk.openFile(path)) {
            return BackupFile.check(file, path.toString()).copyTo(to);
        }
    }

    /** Refuses a state on disk that has data, for a directory that has no node yet. */
    public void requireNoState() {
        Optional.ofNullable(machines.disk()).ifPresent(DiskStateKeeper::requireNoState);
    }

    /** Deletes the snapshots of an earlier run, which are useless without that run's log. */
    public void deleteSnapshots() throws IOException {
        Disk disk = environment.disk();
        for (String snapshot : disk.list("snapshots")) {
            disk.delete(snapshot);
        }
    }

    /** Makes a state on disk agree with the snapshots; see {@link DiskStateKeeper#recover}. */
    public void recoverState(SnapshotStore snapshots, boolean isEmpty) throws IOException {
        DiskStateKeeper state = machines.disk();
        if (state != null) {
            state.recover(snapshots, isEmpty);
        }
    }

    /** Returns what the engine restores if the options name a backup. */
    public RestoreInput restoreInput() {
        return new RestoreInput(
                options,
                AbstractNode.advertisedAddress(options, transport),
                machines,
                machine -> ClientServingComponents.describeNodeCommands(environment, options, transport, machine));
    }

    /** Makes the backup that the options name the first snapshot, with term 0, for an engine that counts terms anew. */
    public void restoreAsSnapshot(SnapshotStore to) throws IOException {
        restoreInput().restoreWith(backup -> backup.saveWithoutTerm(machines, to));
    }

    /** Returns the first command to apply if the newest snapshot comes from {@link #restoreAsSnapshot}. */
    public Optional<Command> commandAfterRestore(SnapshotStore snapshots) throws IOException {
        SnapshotStore.SnapshotInfo newest = snapshots.newest();
        if (newest == null || newest.position().term() != 0) {
            return Optional.empty();
        }
        Machine machine = machines.get();
        if (machines.disk() == null) {
            snapshots.restore(newest, in -> BackupSource.load(in, machine));
        }
        return machine.afterBackup();
    }

    /**
     * Returns the versions of this member if it founds its group.
     *
     * @param replica null for the default group
     */
    public SupportedVersions versionsOfFounder(@Nullable ReplicaSetup replica, VersionRange program) {
        VersionLimit limit = environment.versionLimit();
        if (replica != null) {
            limit = replica.node().hold().limitOfFounder(limit, environment.replica(), program);
        }
        return limit.ofFounder(options.protocolMax(), program);
    }

    /** Creates the resources of a node or, if a setup is given, of its replica of a further group. */
    ProcessResources newHost(@Nullable ReplicaSetup replica) {
        return replica == null
                ? ProcessResources.of(environment, options, transport)
                : replica.node().forReplica(environment, options, transport);
    }

    /** Closes a state on disk after a failed start. */
    public void closeMachines() {
        machines.close();
    }
}
