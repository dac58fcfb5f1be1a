package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.log.LogStoreContract;
import dev.huck.raft.testkit.log.WatchedStores;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the contract's crash and failure tests on a store whose data file is damaged, and therefore repaired, at each
 * opening. The damage affects no entry, so no entry may be missing, wherever a crash interrupts the repair.
 */
@Tag("long")
class LmdbRepairCrashTest {
    /** The store is opened this many extra times before it is used, so that most crashes hit a repair. */
    private static final int EXTRA_OPENS = 2;

    private static final byte[] NAME = "meta".getBytes(StandardCharsets.US_ASCII);
    private static final int PAGE = 4096;
    private static final int LEAF = 2;

    private final LogStoreContract suite = new LmdbLogStoreContractTest() {
        @Override
        protected Optional<WatchedStores> watched() {
            WatchedStores original = super.watched().orElseThrow();
            return Optional.of((directory, durability, steps) -> {
                Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
                for (int i = 0; i < EXTRA_OPENS; i++) {
                    corruptRecordCount(file);
                    original.open(directory, durability, steps).close();
                }
                corruptRecordCount(file);
                return original.open(directory, durability, steps);
            });
        }
    };

    private int damaged;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        suite.openStore(directory);
    }

    @AfterEach
    void close() throws IOException {
        suite.closeStore();
    }

    @Test
    void crashAtAnyStepOfARepairLosesNoEntry() throws IOException {
        suite.aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced();
        assertTrue(damaged > 0);
    }

    @Test
    void failureAtAnyStepOfARepairLosesNoEntry() throws IOException {
        suite.aStepThatFailsIsFinalAndWhatItLeftIsNotBelieved();
        assertTrue(damaged > 0);
    }

    /**
     * Sets the meta database's record count to zero, in every page that holds a current or stale copy of that count.
     */
    private void corruptRecordCount(Path file) throws IOException {
        if (Files.exists(file)) {
            byte[] bytes = Files.readAllBytes(file);
            ByteBuffer pages = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
            for (int page = 0; page + PAGE <= bytes.length; page += PAGE) {
                int nodes = pages.getShort(page + 10) == LEAF ? (pages.getShort(page + 12) - 16) / 2 : 0;
                for (int i = 0; i < nodes; i++) {
                    int key = page + pages.getShort(page + 16 + 2 * i) + 8;
                    int number = key + NAME.length + 32;
                    if (Arrays.equals(bytes, key, key + NAME.length, NAME, 0, NAME.length) && bytes[number] != 0) {
                        bytes[number] = 0;
                        damaged++;
                    }
                }
            }
            Files.write(file, bytes);
        }
    }
}
