package dev.huck.runtime.env;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.nio.file.Path;

/** The place where one replica keeps its tables on disk, or would keep them. The folder exists exactly if the tables are on disk. */
public interface TableStoreFolder {
    /** Returns the folder's path, for messages. */
    Path path();

    boolean exists();

    /** Whether the tables belong on disk. If that differs from {@link #exists}, the start moves them. */
    boolean isChosen();

    /** Opens the store, and creates the folder if needed. */
    TableStore open() throws IOException;

    /** Says that the store which {@link #open} has returned is closed. */
    void onClosed();

    /** Returns how much of the heap this replica's uncommitted changes may take now. Thread-safe. */
    long maxChangedBytes();

    /** Counts tables that move to the heap. Returns false, and counts nothing, if they do not fit beside those of the other replicas. */
    boolean reserveHeap(long bytes);

    /** Records for the next start that the open store is damaged. Thread-safe. */
    void markDamaged() throws IOException;

    boolean isMarkedDamaged();

    /** Renames the folder durably, in place of one that was set aside earlier, and returns its new path. */
    Path setAside() throws IOException;

    /** Deletes the folder. After a crash, it is either whole or does not {@linkplain #exists exist}. */
    void delete() throws IOException;
}
