package dev.huck.runtime.snapshot.file;

import java.io.IOException;

/** Follows the writes of a {@link SnapshotStore}, and may end them. Called by the threads that write. */
public interface SnapshotWriteListener {
    SnapshotWriteListener NONE = new SnapshotWriteListener() {};

    default void onSaveStarted() {}

    /**
     * Called before each full block of a snapshot is written.
     *
     * @throws IOException to abandon the snapshot
     */
    default void beforeSaving(long offset) throws IOException {}

    default void onSaveEnded(boolean isSaved) {}

    /**
     * Called before a chunk of a peer's snapshot is written.
     *
     * @throws IOException to abandon the transfer
     */
    default void beforeReceiving() throws IOException {}
}
