package dev.huck.raft.testkit.log;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.nio.file.Path;

/** Opens stores that report every disk operation. Return an implementation from {@link LogStoreContract#watched}. */
public interface WatchedStores {

    /**
     * Opens a store as its provider does, but with a listener for disk operations.
     *
     * @param directory the store's directory
     * @param durability the durability level
     * @param steps must be notified of the store's disk operations, including those during opening
     * @return the open store
     * @throws IOException if the store can't be opened, or a disk operation fails
     */
    LogStore open(Path directory, Durability durability, DiskSteps steps) throws IOException;
}
