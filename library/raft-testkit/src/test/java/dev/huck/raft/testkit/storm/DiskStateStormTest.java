package dev.huck.raft.testkit.storm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.solo.SoloNode;
import dev.huck.raft.testkit.storm.WordCountStore.Mistake;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("ci")
class DiskStateStormTest {
    /** Static, because {@link Storm} can't copy this counter into its reloaded classes. */
    private static final AtomicInteger OPEN_STORES = new AtomicInteger();

    private static Storm storm(Mistake mistake) {
        return Storm.of(() -> new WordCountStore(mistake, OPEN_STORES))
                .commands(random -> Command.of(random.nextInt(3) == 0 ? "remove" : "add", "word" + random.nextInt(20)));
    }

    @Test
    void correctStorePassesAndIsClosedAfterwards() {
        storm(Mistake.NONE).seeds(2).run();
        assertEquals(0, OPEN_STORES.get());
    }

    @ParameterizedTest
    @CsvSource({
        "WRITES_WITHOUT_COMMIT, after open",
        "COMMIT_POINT_IN_SECOND_RECORD, after open",
        "COMMIT_POINT_IN_OWN_FILE, after open",
        "WRITES_ONLY_ON_CLOSE, but open returns index",
        "ROLLBACK_KEEPS_CHANGES, after rollback",
        "CLEAR_KEEPS_DATA, after clear",
        "SNAPSHOT_READS_LIVE_DATA, not read live data",
        "RESTORE_READS_TOO_MUCH, restore throws java.io.EOFException",
        "CHECKSUM_INCLUDES_THE_FOLDER, has another checksum of 'folder'"
    })
    void stormNamesTheMistakeOfAStore(Mistake mistake, String expected) {
        StormFailure failure = assertThrows(StormFailure.class, storm(mistake).seeds(10)::run);
        assertTrue(String.valueOf(failure.getMessage()).contains(expected), failure::getMessage);
        assertEquals(0, OPEN_STORES.get());
    }

    /** Repeated, because the state machine thread may happen to close the store in time. */
    @RepeatedTest(20)
    void soloNodeHasClosedItsStoreWhenItsCloseReturns(@TempDir Path directory) throws Exception {
        try (SoloNode node = new SoloNode(directory, () -> new WordCountStore(Mistake.NONE, OPEN_STORES));
                Client client = node.client()) {
            assertEquals(
                    1,
                    client.send(Command.of("add", "word"))
                            .toCompletableFuture()
                            .get(30, TimeUnit.SECONDS)
                            .asLong());
            assertEquals(1, OPEN_STORES.get());
        }
        assertEquals(0, OPEN_STORES.get());
    }
}
