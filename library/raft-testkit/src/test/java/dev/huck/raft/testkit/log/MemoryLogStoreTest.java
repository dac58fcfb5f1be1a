package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.LogStoreProvider;
import dev.huck.runtime.memorylog.MemoryLogStoreProvider;

/** Runs the log store contract against the in-memory store. */
class MemoryLogStoreTest extends LogStoreContract {

    @Override
    protected LogStoreProvider provider() {
        return new MemoryLogStoreProvider();
    }
}
