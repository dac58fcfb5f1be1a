package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.LogStoreContract;
import dev.huck.raft.testkit.log.WatchedStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the contract's crash and failure tests on a store whose data file is replaced by a smaller copy at each opening.
 */
@Tag("long")
class LmdbShrinkCrashTest {
    private static final long ALWAYS_SHRINK = Integer.MIN_VALUE;

    private final LogStoreContract suite = new LmdbLogStoreContractTest() {
        @Override
        protected Optional<WatchedStores> watched() {
            return Optional.of((directory, durability, steps) -> {
                InstrumentedLmdbDisk disk = new InstrumentedLmdbDisk(steps, durability, ALWAYS_SHRINK);
                Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
                return shrink(LmdbLogStore.open(directory, disk, durability, LmdbEnvironment.MAP_SIZE), file);
            });
        }
    };

    private int replaced;

    private LogStore shrink(LogStore store, Path file) throws IOException {
        boolean succeeded = false;
        try {
            Object before = Files.getAttribute(file, "unix:ino");
            LmdbLogStoreTest.shrink(store);
            replaced += before.equals(Files.getAttribute(file, "unix:ino")) ? 0 : 1;
            succeeded = true;
            return store;
        } finally {
            if (!succeeded) {
                store.close();
            }
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        suite.openStore(directory);
    }

    @AfterEach
    void close() throws IOException {
        suite.closeStore();
    }

    @Test
    void crashAtAnyStepOfShrinkingLosesNoEntry() throws IOException {
        suite.aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced();
        assertTrue(replaced > 5, "replaced " + replaced + " times");
    }

    @Test
    void failureAtAnyStepOfShrinkingLosesNoEntry() throws IOException {
        suite.aStepThatFailsIsFinalAndWhatItLeftIsNotBelieved();
        assertTrue(replaced > 5, "replaced " + replaced + " times");
    }
}
