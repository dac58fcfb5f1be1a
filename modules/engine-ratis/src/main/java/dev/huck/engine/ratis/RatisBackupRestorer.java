package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.backup.BackupSource;
import dev.huck.raft.core.platform.env.Disk;
import dev.huck.raft.core.platform.storage.BackupFile;
import dev.huck.raft.core.platform.storage.SnapshotStore;
import dev.huck.raft.core.platform.storage.SnapshotStore.SnapshotInfo;
import dev.huck.raft.core.server.machine.MachineSource;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Starts a new cluster from a backup written by either engine. The backup becomes the node's first snapshot, with term
 * 0, because Ratis restarts its count of terms. The snapshot keeps its index, because the state machine may have issued
 * numbers derived from the index.
 */
final class RatisBackupRestorer {
    private RatisBackupRestorer() {}

    /**
     * Copies a backup file into the snapshot folder of a new node.
     *
     * @param path the backup file
     * @param to the snapshot files of the new node
     * @param machines creates state machines; one is used to check that the backup is readable before anything is
     *     written
     */
    static void restore(Path path, SnapshotStore to, MachineSource machines) throws IOException {
        BackupSource source = new BackupSource(path);
        try (Disk.File file = source.open()) {
            BackupFile backup = source.check(file);
            SnapshotInfo info = backup.info();
            source.loadIntoMachine(backup, machines.getEmpty());
            to.save(
                    new LogPosition(info.position().index(), 0),
                    info.configuration(),
                    info.stamp(),
                    info.digest(),
                    out -> backup.read(in -> copy(in, out)));
        }
    }

    private static void copy(DataInput in, DataOutput out) throws IOException {
        try {
            while (true) {
                out.writeByte(in.readByte());
            }
        } catch (EOFException end) {
            // A DataInput signals its end only by this exception.
        }
    }

    /**
     * Returns the first command to apply after a backup was restored; empty if this node's newest snapshot is not a
     * restored backup.
     */
    static Optional<Command> firstCommand(SnapshotStore snapshots, MachineSource machines) throws IOException {
        SnapshotInfo newest = snapshots.newest();
        if (newest == null || newest.position().term() != 0) {
            return Optional.empty();
        }
        Machine machine = machines.get();
        if (machines.disk() == null) {
            snapshots.restore(newest, in -> BackupSource.load(in, machine));
        }
        return machine.afterBackup();
    }
}
