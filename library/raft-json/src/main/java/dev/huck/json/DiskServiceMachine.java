package dev.huck.json;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A typed service whose implementation keeps its own state on disk. Timers and idempotency keys are stored in the commit point. */
final class DiskServiceMachine extends ServiceMachine implements DiskState {
    private static final CommitPoint EMPTY = CommitPoint.of(0, new byte[0]);

    private final DiskState store;

    /** The last commit point, with its timers and keys. */
    private CommitPoint committed = EMPTY;

    DiskServiceMachine(ServiceInterface service, DiskState store) {
        super(service, store);
        this.store = store;
    }

    @Override
    public Optional<CommitPoint> open(Path folder) throws IOException {
        // The store is owned only while it is open: a machine that is never opened only routes commands, and a closed
        // store may be opened again.
        StateOwnership.acquire(store);
        Optional<CommitPoint> stored;
        try {
            stored = store.open(folder);
        } catch (IOException | RuntimeException | Error e) {
            StateOwnership.release(store);
            throw e;
        }
        try {
            return loadTimers(stored, folder);
        } catch (IOException | RuntimeException e) {
            try {
                close();
            } catch (IOException | RuntimeException later) {
                e.addSuppressed(later);
            }
            throw e;
        }
    }

    /** Returns the commit point as the engine has written it. */
    private Optional<CommitPoint> loadTimers(Optional<CommitPoint> stored, Path folder) throws IOException {
        committed = stored.orElse(EMPTY);
        try {
            CommitPoint rest = executor.restore(committed);
            return stored.map(point -> rest);
        } catch (IOException e) {
            throw new HuckException.StartFailed("MACHINE in " + folder + ", " + e.getMessage(), e);
        }
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        TimerStorage.Captured captured = executor.capture();
        CommitPoint whole;
        try {
            whole = TimerStorage.addTo(point, captured);
        } finally {
            captured.discard();
        }
        // After a commit at index 0, the next start clears the state, so its timers need not be stored.
        store.commit(point.index() == 0 ? point : whole);
        committed = whole;
    }

    @Override
    public void rollback() throws IOException {
        store.rollback();
        executor.restore(committed);
    }

    @Override
    public void clear() throws IOException {
        store.clear();
        executor.restore(EMPTY);
    }

    @Override
    public Snapshot snapshot() {
        return TimerStorage.addTo(store.snapshot(), executor.capture());
    }

    @Override
    public void restore(DataInput in) throws IOException {
        store.restore(executor.restore(in));
    }

    @Override
    public void close() throws IOException {
        try {
            store.close();
        } finally {
            StateOwnership.release(store);
        }
    }
}
