package dev.huck.raft.testkit.log;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.nio.file.Path;

/** Opens stores that report every disk operation. Return an implementation from {@link LogStoreContract#watched}. */
public interface WatchedStores {

    /**
     * Opens a store like its provider.
     *
     * @param directory as for the provider
     * @param durability as for the provider
     * @param steps must be notified of the store's disk operations, including those during opening
     * @return the open store
     * @throws IOException if it can't be opened, or an operation fails
     */
    LogStore open(Path directory, Durability durability, DiskSteps steps) throws IOException;
}
