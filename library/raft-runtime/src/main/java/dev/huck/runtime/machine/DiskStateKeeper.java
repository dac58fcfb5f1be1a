package dev.huck.runtime.machine;

import dev.huck.btree.TreeFactory;
import dev.huck.btree.stored.TableStoreError;
import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.spi.CorruptTableStoreException;
import dev.huck.runtime.disk.IoErrors;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.program.AddedState;
import dev.huck.runtime.snapshot.file.CorruptSnapshotException;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Commits, reloads and replaces a {@link DiskState}.
 *
 * <p>The store's commit point says where the state is. For the rest of the node, which knows only snapshots, a
 * <em>marker</em> stands for a commit: a snapshot file without data, written after the commit. The log is compacted on
 * the strength of markers.
 *
 * <p>Before the state is replaced, a commit point with index 0 is committed. So a half-installed snapshot is never
 * taken for a state, however the store writes it.
 *
 * <p>Used by the thread that opens the node, and then by the state machine thread.
 */
public final class DiskStateKeeper {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final CommitPoint NO_STATE = CommitPoint.of(0, new byte[0]);
    /** Bounds the open transaction. */
    private static final long MAX_UNCOMMITTED_BYTES = 4 << 20;
    /** Bounds the replay after a crash, and the open transaction if small commands change much. */
    private static final long MAX_UNCOMMITTED_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Commits that are due by time take at most this fraction of the state machine thread. */
    private static final int TIMED_COMMIT_SHARE = 10;

    /** The machine restores the snapshots, because it may be a wrapper of the store that adds something to them. */
    private final Supplier<Machine> machine;

    private final DiskState store;

    // Both are null if the state machine has a store of its own.
    private final @Nullable TablesOnDisk tables;
    private final @Nullable TableStoreMonitor monitor;

    private final Path folder;
    private final LongSupplier nanoTime;
    private CommitPoint committed;
    private long committedBytes;
    private long commitNanos;
    private long uncommittedBytes;
    private long uncommittedSince;
    private @Nullable CancellableSnapshot checkpoint;
    private Runnable commitListener = () -> {};
    private volatile Consumer<HuckException> failureHandler = failure -> {};
    private volatile @Nullable HuckException failure;
    private boolean isClosed;

    @FunctionalInterface
    private interface StoreOperation {
        void run() throws IOException;
    }

    private DiskStateKeeper(
            Supplier<Machine> machine, DiskState store, Path folder, LongSupplier nanoTime, CommitPoint committed) {
        this.machine = machine;
        this.store = store;
        this.folder = folder;
        this.nanoTime = nanoTime;
        this.committed = committed;
        tables = store instanceof TablesOnDisk own ? own : null;
        monitor = tables == null ? null : new TableStoreMonitor(tables.trees()::statistics, nanoTime);
        if (tables != null) {
            tables.onFailure(cause -> fail("read or written", cause));
        }
    }

    static DiskStateKeeper open(Machine machine, DiskState store, Path folder, LongSupplier nanoTime) {
        return open(store, () -> machine, folder, nanoTime);
    }

    static DiskStateKeeper open(TablesOnDisk tables, Path folder, LongSupplier nanoTime) {
        return open(tables, tables::machine, folder, nanoTime);
    }

    private static DiskStateKeeper open(
            DiskState store, Supplier<Machine> machine, Path folder, LongSupplier nanoTime) {
        try {
            return new DiskStateKeeper(
                    machine, store, folder, nanoTime, store.open(folder).orElse(NO_STATE));
        } catch (HuckException.StartFailed e) {
            throw e; // The state machine has said what to do, and its folder is intact.
        } catch (IOException | RuntimeException e) {
            throw unusable(folder, e);
        }
    }

    private static HuckException unusable(Path folder, Exception cause) {
        return new HuckException.StartFailed(
                "MACHINE the state in " + folder + " can't be opened, and is left unchanged: " + cause
                        + ". If it is damaged and other nodes have the data, move the folder away and start again",
                cause);
    }

    /** Returns the state machine that uses the store. With tables, each {@link #load} replaces it. */
    Machine machine() {
        return machine.get();
    }

    @Nullable
    TablesOnDisk tables() {
        return tables;
    }

    /** Returns null if the state machine has a store of its own. Thread-safe. */
    public @Nullable TableStoreMonitor tableStore() {
        return monitor;
    }

    /** Returns what the uncommitted changes of tables take in the heap. */
    long changedBytes() {
        return tables == null ? 0 : tables.trees().changedBytes();
    }

    private TreeFactory trees() {
        return tables == null ? TreeFactory.HEAP : tables.trees();
    }

    /** Refuses to start a node that has no identity on top of a state, which may be the only copy of the data. */
    public void requireNoState() {
        if (committedIndex() > 0) {
            throw new HuckException.StartFailed(
                    "ERR " + folder + " has data up to entry " + committedIndex() + ", but the node's other files are"
                            + " missing: put them back, or empty the directory (a member then needs --join and --readmit)",
                    null);
        }
    }

    /**
     * Makes the newest snapshot file tell where the state machine will start: at the commit point, or at a newer
     * snapshot that {@link #load} will install. Called at startup, before the snapshots are used.
     *
     * @param isNewNode whether the node starts without any entry, so that the state belongs to a discarded log
     */
    public void recover(SnapshotStore snapshots, boolean isNewNode) throws IOException {
        if (isNewNode) {
            invalidate();
        }
        SnapshotInfo full = snapshots.newestWithData();
        long start =
                Math.max(committedIndex(), full == null ? 0 : full.position().index());
        SnapshotInfo newest = snapshots.newest();
        if (newest != null && newest.position().index() > start) {
            LOG.error(
                    "the state in {} was committed up to entry {}, but now ends with entry {}: it was deleted, or its"
                            + " store has lost a commit. The log or a leader has to supply the rest",
                    folder,
                    newest.position().index(),
                    committedIndex());
            discardMarkersAfter(start, snapshots);
        }
        if (committedIndex() > 0) {
            EngineState state;
            try {
                state = EngineState.decode(committed, null);
            } catch (IOException e) {
                throw unusable(folder, e);
            }
            snapshots.saveMarker(state.position(), state.configuration(), state.stamp(), state.digest());
        }
    }

    /** Sets the handler that stops the node when the store fails. */
    public void onFailure(Consumer<HuckException> handler) {
        failureHandler = handler;
    }

    /** Sets what runs after each commit, which may have taken disk space. */
    public void onCommit(Runnable listener) {
        commitListener = listener;
    }

    /** Returns the index up to which the state is durable; 0 if there is no state. */
    public long committedIndex() {
        return committed.index();
    }

    /**
     * Returns to the last commit, or installs the newest intact snapshot if that is newer, or else empties the state.
     *
     * @param onClients gets a snapshot's client state before the store reads the rest
     * @throws IOException if the state machine rejects the snapshot, or the disk failed
     */
    EngineState load(SnapshotStore snapshots, BiConsumer<SnapshotInfo, ReplicatedClientState> onClients)
            throws IOException {
        try {
            return loadNewest(snapshots, onClients);
        } catch (TableStoreError e) {
            throw Objects.requireNonNullElse(failure, new HuckException.Stopped("ERR the node has stopped"));
        }
    }

    private EngineState loadNewest(SnapshotStore snapshots, BiConsumer<SnapshotInfo, ReplicatedClientState> onClients)
            throws IOException {
        while (true) {
            SnapshotInfo full = snapshots.newestWithData();
            long start = Math.max(
                    committedIndex(), full == null ? 0 : full.position().index());
            discardMarkersAfter(start, snapshots);
            if (start > 0 && start == committedIndex()) {
                run("rolled back", store::rollback);
                if (tables != null) {
                    tables.restoreCommit();
                }
                return EngineState.decode(committed, trees());
            }
            clear();
            if (full == null) {
                commit(NO_STATE);
                return EngineState.initial(trees());
            }
            try {
                return install(full, snapshots, onClients);
            } catch (CorruptSnapshotException e) {
                LOG.error("{}; setting it aside and using the one before", e.getMessage());
                snapshots.discardBad(full);
            }
        }
    }

    private EngineState install(
            SnapshotInfo full, SnapshotStore snapshots, BiConsumer<SnapshotInfo, ReplicatedClientState> onClients)
            throws IOException {
        List<ReplicatedClientState> clients = new ArrayList<>();
        snapshots.restore(full, in -> {
            clients.add(ReplicatedClientState.read(in, trees()));
            onClients.accept(full, clients.get(0));
            machine().restore(in);
        });
        EngineState state =
                new EngineState(full.position(), full.configuration(), full.stamp(), full.digest(), clients.get(0));
        if (tables != null) {
            // A commit saves what the version in use has.
            AddedState.setVersion(
                    machine(), state.configuration(), state.clients().schemas());
        }
        commit(state);
        return state;
    }

    private static void discardMarkersAfter(long index, SnapshotStore snapshots) throws IOException {
        for (SnapshotInfo info : snapshots.all()) {
            if (info.isMarker() && info.position().index() > index) {
                snapshots.discardBad(info);
            }
        }
    }

    /** Durably declares that the store holds no usable state. */
    public void invalidate() {
        cancelCheckpoint();
        run("rolled back", store::rollback);
        if (committedIndex() > 0) {
            commit(NO_STATE);
        }
    }

    void clear() {
        invalidate();
        run("cleared", store::clear);
    }

    /**
     * Counts an applied entry, and returns whether the state should be committed now.
     *
     * @param maxBytes a further limit on the uncommitted bytes
     * @param isDueByTime false if only the size of the open transaction may call for a commit
     */
    public boolean isCommitDueAfter(long entryBytes, long maxBytes, boolean isDueByTime) {
        long now = nanoTime.getAsLong();
        if (uncommittedBytes == 0) {
            uncommittedSince = now;
        }
        uncommittedBytes += entryBytes;
        // A commit rewrites the whole session table, so the interval grows with the size of that table.
        return uncommittedBytes >= Math.max(Math.min(MAX_UNCOMMITTED_BYTES, maxBytes), committedBytes)
                || (tables != null && tables.trees().isCommitDue())
                || (isDueByTime
                        && now - uncommittedSince >= Math.max(MAX_UNCOMMITTED_NANOS, TIMED_COMMIT_SHARE * commitNanos));
    }

    /** Commits all changes, unless the state is already durable at that entry. */
    void commit(EngineState state) throws IOException {
        if (state.position().index() > committedIndex()) {
            long start = nanoTime.getAsLong();
            if (tables == null) {
                commit(state.encode());
            } else {
                tables.trees().saveReferences(() -> commit(state.encode()));
            }
            commitNanos = nanoTime.getAsLong() - start;
        }
    }

    /** Commits data that the next start must clear. */
    void commitAsNoState() {
        commit(NO_STATE);
    }

    private void commit(CommitPoint point) {
        run("committed", () -> store.commit(point));
        committed = point;
        committedBytes = point.nodeState().length;
        uncommittedBytes = 0;
        commitListener.run();
    }

    /** After a failed sync, a store may report data as durable that is not. So the first failure ends its use. */
    private synchronized void run(String participle, StoreOperation operation) {
        if (isClosed) {
            throw new HuckException.Stopped("ERR the node has stopped");
        }
        HuckException earlier = failure;
        if (earlier != null) {
            throw earlier;
        }
        try {
            operation.run();
        } catch (IOException | RuntimeException e) {
            throw fail(participle, e);
        } catch (TableStoreError e) {
            throw Objects.requireNonNull(failure);
        }
    }

    /** Thread-safe, and takes no lock, because a snapshot may fail while another thread waits for its end. */
    private HuckException fail(String participle, Exception cause) {
        HuckException earlier = failure;
        if (earlier != null) {
            return earlier;
        }
        String advice = "";
        if (cause instanceof CorruptTableStoreException) {
            advice = ". Start the node again: it then gets the data from the other nodes";
        } else if (IoErrors.isDiskFull(cause)) {
            advice = ". " + IoErrors.adviceForReplica(cause);
        }
        HuckException failed = new HuckException.StorageFailed(
                "ERR the state in " + folder + " can't be " + participle + ": " + cause + advice, cause);
        failure = failed;
        if (tables != null) {
            tables.onFailed(cause);
        }
        failureHandler.accept(failed);
        return failed;
    }

    /**
     * Returns a view of a checkpoint that is cancelled before the store is cleared or closed. Call {@link #cancelCheckpoint}
     * before capturing that checkpoint.
     */
    public Snapshot track(Snapshot captured) {
        return track(captured, () -> {});
    }

    /** Like {@link #track(Snapshot)}, for a checkpoint that {@code onCancel} ends. */
    public synchronized Snapshot track(Snapshot captured, Runnable onCancel) {
        CancellableSnapshot tracked = new CancellableSnapshot(captured, onCancel);
        checkpoint = tracked;
        return tracked;
    }

    /** Ends and discards the previous checkpoint, because a store may support only one at a time. */
    public synchronized void cancelCheckpoint() {
        if (checkpoint != null) {
            checkpoint.discard();
            checkpoint = null;
        }
    }

    /** Closes the store, at most once. No command may be running. */
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try (store) {
            cancelCheckpoint();
        } catch (IOException | RuntimeException e) {
            // A store that has failed repeats what the node has already reported.
            if (failure == null) {
                LOG.warn("can't close the state in {}", folder, e);
            }
        }
    }
}
