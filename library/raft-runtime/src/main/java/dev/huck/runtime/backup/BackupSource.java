package dev.huck.runtime.backup;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.VersionRange;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.group.directory.GroupDirectory;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.ReplicatedClientState;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.program.SchemaTable;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import java.io.DataInput;
import java.io.EOFException;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The backup file that {@code --restore} names, and the checks that every engine runs on it before writing anything. A
 * check that fails throws {@link HuckException.StartFailed}.
 */
public record BackupSource(BackupPath path) {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    /** Opens the backup file for reading. */
    Disk.File open() throws IOException {
        if (!path.isRegularFile()) {
            throw refused(path.exists() ? "it is not a file" : "there is no such file");
        }
        return path.open();
    }

    /** Returns the groups that the backup lists; none if the file is damaged, which {@link #check} reports. */
    GroupDirectory groups() throws IOException {
        try (Disk.File file = open()) {
            return BackupFile.readGroups(file, path.toString());
        } catch (CorruptSnapshotException e) {
            return GroupDirectory.EMPTY;
        }
    }

    /** Verifies the checksums of the whole backup file. */
    BackupFile check(Disk.File file) throws IOException {
        try {
            return BackupFile.check(file, path.toString());
        } catch (CorruptSnapshotException e) {
            throw refused("it is damaged, or not a backup: copy it again, or take another (" + e.getMessage() + ")");
        }
    }

    /**
     * Loads the backup into a state machine, because only the state machine can detect a backup of another program.
     * Returns the command, if any, that the state machine wants executed first after the restore.
     */
    Optional<Command> loadIntoMachine(BackupFile backup, Machine machine) throws IOException {
        try {
            backup.read(in -> load(in, machine));
            requireVersion(backup.info().configuration().machine(), machine.versions());
            return machine.afterBackup();
        } catch (CorruptSnapshotException | HuckException.StartFailed e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
    }

    /** Loads the backup into a state, to which archived entries are applied next. */
    void loadForReplay(BackupFile backup, ReplicatedState state) {
        try {
            state.loadForReplay(backup, in -> loadMachine(in, state.machine()));
            SchemaTable.check(state.machine(), state.clients().schemas().recorded(), false);
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
    }

    private void requireVersion(int inUse, VersionRange program) {
        if (!program.contains(inUse)) {
            throw refused("it has version " + inUse + " of the machine's commands, and this program supports only "
                    + program + ". Restore it with a program that supports version " + inUse + ", and upgrade then");
        }
    }

    private HuckException unreadable(Exception cause) {
        if (cause instanceof IncompatibleProgramException) {
            return refused(String.valueOf(cause.getMessage()));
        }
        LOG.debug("the machine can't read the backup", cause);
        return refused("this program can't read it, so it may be of another program, or of a newer version of this"
                + " one (" + cause + ")");
    }

    /** Reads the content of a snapshot into a new state machine, and fails unless the state machine reads all of it. */
    public static void load(DataInput in, Machine machine) throws IOException {
        SchemaTable.check(machine, ReplicatedClientState.read(in).schemas().recorded(), false);
        loadMachine(in, machine);
    }

    private static void loadMachine(DataInput in, Machine machine) throws IOException {
        machine.restore(in);
        try {
            in.readByte();
        } catch (EOFException e) {
            return;
        }
        // A state machine that reads only a few bytes would accept the beginning of any file as its own data.
        throw new IOException("it has more data than this program reads");
    }

    HuckException refused(String why) {
        return new HuckException.StartFailed("ERR the backup " + path + " can't be restored: " + why, null);
    }
}
