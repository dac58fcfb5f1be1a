package dev.huck.runtime.machine;

import dev.huck.btree.TreeFactory;
import dev.huck.btree.TreeOwner;
import dev.huck.btree.stored.StoredTrees;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.spi.CorruptTableStoreException;
import dev.huck.raft.api.spi.TableStore;
import dev.huck.runtime.env.TableStoreFolder;
import dev.huck.runtime.logging.EngineLogger;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link DiskState} of a state machine whose trees are in a {@link TableStore}. The machine itself saves and restores as in the heap: a
 * commit stores its snapshot, in which references take the place of the trees, and a rollback restores a new instance from that snapshot.
 *
 * <p>A commit has the length of the commit point (4 bytes) and that point. Unless its index is 0, the program's fingerprint (8) and the snapshot
 * follow.
 */
final class TablesOnDisk implements DiskState {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final TableStoreFolder folder;
    private final Supplier<? extends Machine> program;
    private @Nullable StoredTrees trees;

    /** Null after a rollback, until an instance is needed. */
    private @Nullable Machine machine;

    TablesOnDisk(TableStoreFolder folder, Supplier<? extends Machine> program) {
        this.folder = folder;
        this.program = program;
    }

    @Override
    public Optional<CommitPoint> open(Path path) throws IOException {
        TableStore store = folder.open();
        try {
            trees = StoredTrees.open(store, folder::maxChangedBytes);
        } finally {
            if (trees == null) {
                folder.onClosed();
            }
        }
        DataInputStream committed = readCommit();
        return committed.available() == 0 ? Optional.empty() : Optional.of(readPoint(committed));
    }

    private DataInputStream readCommit() {
        return new DataInputStream(new ByteArrayInputStream(trees().committedState()));
    }

    private static CommitPoint readPoint(DataInputStream commit) throws IOException {
        return CommitPoint.fromBytes(commit.readNBytes(commit.readInt()));
    }

    StoredTrees trees() {
        return Objects.requireNonNull(trees);
    }

    /** Sets the handler of a failure within a command, a read or a snapshot. Any thread may call it. */
    void onFailure(Consumer<IOException> handler) {
        trees().onFailure(handler);
    }

    /** Lets the next start replace a store that has reported damage. */
    void onFailed(Exception cause) {
        try {
            if (cause instanceof CorruptTableStoreException) {
                folder.markDamaged();
            }
        } catch (IOException e) {
            LOG.warn("can't mark {} as damaged: {}", folder.path(), e.toString());
        }
    }

    /** Returns the instance that uses the store, which after a rollback is a new and empty one. */
    Machine machine() {
        if (machine == null) {
            machine = newMachine();
        }
        return machine;
    }

    Machine newMachine() {
        Machine created = program.get();
        ownerOf(created).useTrees(trees());
        return created;
    }

    /** Continues with a copy from {@link #newMachine}, and gives up the data of the instance before. */
    void replaceMachine(Machine copy) {
        ownerOf(machine()).useTrees(TreeFactory.HEAP);
        machine = copy;
    }

    private static TreeOwner ownerOf(Machine machine) {
        return machine.capability(TreeOwner.class).orElseThrow();
    }

    /** Gives the empty instance the state of the last commit. Throws an {@link IOException} if the program can't take it over. */
    void restoreCommit() throws IOException {
        DataInputStream commit = readCommit();
        readPoint(commit);
        long fingerprint = commit.readLong();
        boolean isSameProgram =
                fingerprint != 0 && fingerprint == ownerOf(machine()).programFingerprint();
        if (!isSameProgram && folder.isChosen()) {
            LOG.info("another program has written {}: checking its indexes and timers", folder.path());
        }
        trees().readReferences(isSameProgram, () -> machine().restore(commit));
    }

    /** Call within {@link StoredTrees#saveReferences}, unless the index is 0. */
    @Override
    public void commit(CommitPoint point) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        byte[] encoded = point.toBytes();
        out.writeInt(encoded.length);
        out.write(encoded);
        if (point.index() > 0) {
            Machine current = Objects.requireNonNull(machine, "the state has been rolled back");
            out.writeLong(ownerOf(current).programFingerprint());
            writeSnapshot(current, out);
        }
        trees().commit(bytes.toByteArray());
    }

    /** A capture that the machine keeps would be of the wrong kind, and would hold on to what the commit deletes. */
    private static void writeSnapshot(Machine current, DataOutputStream out) throws IOException {
        ownerOf(current).releaseCaptures();
        Snapshot snapshot = current.snapshot();
        try {
            if (snapshot.isDisabled()) {
                throw new IOException("tables on disk need snapshots, which the state machine has disabled");
            }
            snapshot.writeTo(out);
        } finally {
            snapshot.discard();
            ownerOf(current).releaseCaptures();
        }
    }

    @Override
    public void rollback() throws IOException {
        if (machine != null) {
            ownerOf(machine).releaseCaptures();
            machine = null;
        }
        trees().rollback();
    }

    /** A commit deletes all trees that no instance uses. */
    @Override
    public void clear() throws IOException {
        rollback();
        if (trees().committedState().length > 0) {
            trees().commit(new byte[0]);
        }
    }

    @Override
    public Snapshot snapshot() {
        return machine().snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        machine().restore(in);
    }

    @Override
    public void close() throws IOException {
        try {
            trees().close();
        } finally {
            folder.onClosed();
        }
    }
}
