package dev.huck.log.lmdb;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Opens logs that are stored in LMDB. */
public final class LmdbLogStoreProvider implements LogStoreProvider {
    /** Called by {@link java.util.ServiceLoader}. */
    public LmdbLogStoreProvider() {}

    @Override
    public String name() {
        return "lmdb";
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public boolean existsIn(Path directory) {
        // Either file counts as a log: a missing data file must be reported as damage, not replaced by an empty log.
        return Files.exists(directory.resolve(LmdbEnvironment.DATA_FILE))
                || Files.exists(directory.resolve(LmdbLastTransactionFile.FILE));
    }

    @Override
    public LogStore open(Path directory, Durability durability) throws IOException {
        return LmdbLogStore.open(directory, LmdbDiskOperations.REAL, durability, LmdbEnvironment.MAP_SIZE);
    }

    @Override
    public Optional<String> findDamage(Path directory) throws IOException {
        return LmdbDataFileRepair.findDamage(directory);
    }
}
