package dev.huck.btree.stored;

import java.io.IOError;
import java.io.IOException;
import java.util.Objects;

/** A tree's store has failed. That concerns one node, so it is no exception: a service would turn that into the result of a write. */
public final class TableStoreError extends IOError {
    private static final long serialVersionUID = 1;

    public TableStoreError(IOException cause) {
        super(cause);
    }

    @Override
    public synchronized IOException getCause() {
        return (IOException) Objects.requireNonNull(super.getCause());
    }
}
