package dev.huck.engine.ratis;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.env.Disk;
import dev.huck.raft.core.offline.BackupSource;
import dev.huck.raft.core.storage.BackupFile;
import dev.huck.raft.core.storage.SnapshotFiles;
import dev.huck.raft.core.storage.SnapshotFiles.SnapshotInfo;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Begins a cluster with a backup, whichever engine it is of. It becomes the node's first snapshot, of term 0, as Ratis counts terms
 * from the beginning again. Its index stays, because the machine may have given out numbers that follow from it.
 */
final class Backup {
    private Backup() {}

    /**
     * Copies a backup.
     *
     * @param path the file
     * @param to the snapshots of a new node
     * @param machines creates machines; one tries to read it, before anything is written
     */
    static void restore(Path path, SnapshotFiles to, Supplier<? extends Machine> machines) throws IOException {
        BackupSource source = new BackupSource(path);
        try (Disk.File file = source.open()) {
            BackupFile backup = source.check(file);
            SnapshotInfo info = backup.info();
            Machine machine = machines.get();
            source.tryMachine(backup, machine);
            // This is the only time at which all members are known to understand a newer version of the commands.
            Configuration old = info.configuration();
            int version = Math.max(old.machine(), machine.versions().newest());
            to.save(
                    new LogPosition(info.position().index(), 0),
                    new Configuration(old.index(), old.members(), old.settings(), version),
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
            // A DataInput has no other way to tell its end.
        }
    }

    /** The command with which a cluster goes on after a backup; empty if this node's newest snapshot is none. */
    static Optional<Command> first(SnapshotFiles snapshots, Supplier<? extends Machine> machines) throws IOException {
        SnapshotInfo newest = snapshots.newest();
        if (newest == null || newest.position().term() != 0) {
            return Optional.empty();
        }
        Machine machine = machines.get();
        snapshots.restore(newest, in -> BackupSource.load(in, machine));
        return machine.afterBackup();
    }
}
