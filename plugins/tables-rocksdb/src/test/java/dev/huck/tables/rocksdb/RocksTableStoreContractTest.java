package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.TableStore;
import dev.huck.raft.api.spi.TableStoreProvider;
import dev.huck.raft.testkit.table.TableStoreContract;
import java.time.Duration;

class RocksTableStoreContractTest extends TableStoreContract {
    @Override
    protected TableStoreProvider provider() {
        return new EagerProvider();
    }

    /** Reclaims space all the time, so that flushes and compactions run beside the short tests. */
    public static final class EagerProvider implements TableStoreProvider {
        public EagerProvider() {}

        @Override
        public String name() {
            return new RocksTableStoreProvider().name();
        }

        @Override
        public TableStore.Factory newFactory(long memoryBytes) {
            return new RocksFactory(memoryBytes, Duration.ofMillis(50));
        }
    }
}
