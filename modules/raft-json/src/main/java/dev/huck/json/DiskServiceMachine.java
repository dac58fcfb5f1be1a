package dev.huck.json;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Snapshot;
import java.io.DataInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** A typed service whose implementation keeps its own state on disk. */
final class DiskServiceMachine extends ServiceMachine implements DiskState {
    private final DiskState store;

    DiskServiceMachine(ServiceInterface service, DiskState store) {
        super(service, store);
        this.store = store;
    }

    @Override
    public Optional<CommitPoint> open(Path folder) throws IOException {
        return store.open(folder);
    }

    @Override
    public void commit(CommitPoint point) throws IOException {
        store.commit(point);
    }

    @Override
    public void rollback() throws IOException {
        store.rollback();
    }

    @Override
    public void clear() throws IOException {
        store.clear();
    }

    @Override
    public Snapshot snapshot() {
        return store.snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        store.restore(in);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
