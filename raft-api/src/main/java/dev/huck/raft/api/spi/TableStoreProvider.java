package dev.huck.raft.api.spi;

/** Provides {@linkplain TableStore table stores} of one type. Found with {@link java.util.ServiceLoader}. */
public interface TableStoreProvider {

    /**
     * The name for {@link dev.huck.raft.api.Options#tableStore}, which is also a part of the name of a store's folder.
     *
     * @return lower-case letters and digits
     */
    String name();

    /**
     * Creates the factory of a node. A provider that is only on the path is never asked, so load native code no earlier than this.
     *
     * @param memoryBytes the memory for the caches and buffers of all its stores together; at least 16 MiB
     * @return the factory, which the caller must close
     */
    TableStore.Factory newFactory(long memoryBytes);
}
