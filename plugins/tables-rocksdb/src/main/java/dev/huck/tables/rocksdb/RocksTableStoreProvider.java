package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;

/** Provides the table store {@code rocksdb}. */
public final class RocksTableStoreProvider implements TableStoreProvider {

    /** Called by {@link java.util.ServiceLoader}. */
    public RocksTableStoreProvider() {}

    @Override
    public String name() {
        return "rocksdb";
    }

    @Override
    public TableStore.Factory newFactory(long memoryBytes) {
        if (memoryBytes < 16 << 20) {
            throw new IllegalArgumentException("memoryBytes must be at least 16 MiB, but is " + memoryBytes);
        }
        return new RocksFactory(memoryBytes, SpaceReclaimer.INTERVAL);
    }
}
