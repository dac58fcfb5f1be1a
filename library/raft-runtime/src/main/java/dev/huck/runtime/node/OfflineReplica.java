package dev.huck.runtime.node;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.runtime.apply.LogReplayer;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.disk.ReadOnlyDisk;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.machine.MachineSource;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.program.IncompatibleProgramException;
import dev.huck.runtime.program.SchemaTable;
import dev.huck.runtime.snapshot.file.BackupFile;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A state machine that executes entries as a node would, but on the calling thread and without a cluster. For the test kit. */
public final class OfflineReplica implements AutoCloseable {
    private final Path folder;
    private final ProductionEnvironment environment;
    private final MachineSource machines;
    private final SnapshotStore snapshots;
    private final ReplicatedState state;
    private final LogReplayer replayer;
    private final List<WriteResult> results = new ArrayList<>();

    /**
     * What a write has returned.
     *
     * @param ordinal the position within the entry; for a timer's call, that of its tick
     * @param hash what nodes compare of the result
     * @param alternateHash the hash that nodes also accept
     */
    public record WriteResult(Command command, int ordinal, Result reply, long hash, long alternateHash) {}

    /** @param folder does not exist yet, and is deleted when this replica is closed */
    public OfflineReplica(Path folder, Supplier<? extends Machine> program) throws IOException {
        this.folder = folder;
        environment =
                new ProductionEnvironment(Options.builder().directory(folder).build(), cause -> {});
        try {
            machines = MachineSource.open(program, environment);
            snapshots = SnapshotStore.open(environment.disk(), 1);
        } catch (IOException | RuntimeException e) {
            environment.close();
            throw e;
        }
        state = new ReplicatedState(machines, snapshots, () -> 0, () -> 0);
        replayer = new LogReplayer(state, command -> null);
        replayer.reportResultsTo(this::addResult);
    }

    private void addResult(Command command, int ordinal, Result reply, long hash, long alternateHash) {
        results.add(new WriteResult(command, ordinal, reply, hash, alternateHash));
    }

    /** Loads a snapshot file into the empty state machine. */
    public void load(Path snapshot) throws IOException {
        machines.getEmpty();
        try (Disk.File file = ReadOnlyDisk.openFile(snapshot)) {
            state.loadForReplay(BackupFile.check(file, snapshot.toString()), machine()::restore);
        }
    }

    /** Notes the entry's decisions about commands that have thrown an {@link Error}. Call before those are applied. */
    public void readDecisions(LogEntry entry) throws IOException {
        replayer.readDecisions(entry);
    }

    /**
     * Applies the entry after {@link #index}, and returns the results of its writes.
     *
     * @throws IOException if a node would stop at the entry
     */
    public List<WriteResult> apply(LogEntry entry) throws IOException {
        results.clear();
        replayer.apply(entry);
        return List.copyOf(results);
    }

    /** Captures a snapshot of the state machine alone, which the caller must discard. */
    public Snapshot capture() {
        state.flushReplay();
        return machine().snapshot();
    }

    /** Writes a snapshot file, as a node would. Call at most once for each index. */
    public void save(Path snapshot) throws IOException {
        Files.copy(folder.resolve(state.saveReplay().name()), snapshot);
    }

    /** Returns the first part of the state that differs; empty if there is none, or if a state can't be compared. */
    public Optional<String> firstDifference(OfflineReplica other) {
        return checksum().flatMap(own -> other.checksum().flatMap(own::firstDifference));
    }

    private Optional<StateChecksum> checksum() {
        return machine().comparableState().map(StateChecksum::of);
    }

    public Machine machine() {
        return state.machine();
    }

    /** Returns the index of the last applied entry. */
    public long index() {
        return state.index();
    }

    /** Returns the state machine's version that is in use. */
    public int version() {
        return state.configuration().machine();
    }

    /** Returns the schema that all members ran last; empty if there is none. */
    public String recordedSchema() {
        return state.clients().schemas().recorded();
    }

    /** Returns the schema of this replica's program; empty if it has none. */
    public String ownSchema() {
        return SchemaTable.schemaOf(machine());
    }

    /** Throws what a starting node throws if its program contradicts a recorded schema. */
    public void checkSchema(String recorded, boolean hasOtherMembers) {
        try {
            SchemaTable.check(machine(), recorded, hasOtherMembers);
        } catch (IncompatibleProgramException e) {
            throw e.toFailure(null);
        }
    }

    @Override
    public void close() throws IOException {
        try (environment;
                snapshots) {
            machines.close();
        }
        FileSystemDisk.deleteAll(folder);
    }
}
