package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.huck.log.lmdb.page.LmdbDataFileChecker;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the checker's model of the file format matches what LMDB really writes. */
class DataFileCheckerTest {
    @TempDir
    private Path directory;

    @Test
    void filesWrittenByLmdbAlwaysPassTheCheck() throws IOException {
        for (int seed = 1; seed <= 4; seed++) {
            Random random = new Random(seed);
            Path log = directory.resolve("log" + seed);
            int maxPayloadBytes = seed % 2 == 0 ? 300 : 20_000;
            for (int opened = 1; opened <= 3; opened++) {
                try (LogStore store = LmdbLogStore.open(log, LmdbDiskOperations.REAL, Durability.LOW, 1 << 20)) {
                    for (int step = 1; step <= 30; step++) {
                        change(store, random, maxPayloadBytes);
                        String where = "seed " + seed + ", opened " + opened + ", step " + step;
                        assertDoesNotThrow(
                                () -> LmdbDataFileChecker.check(log.resolve(LmdbEnvironment.DATA_FILE), 0), where);
                    }
                }
            }
        }
    }

    private static void change(LogStore store, Random random, int maxPayloadBytes) throws IOException {
        long first = store.base().index() + 1;
        long last = store.last().index();
        long randomIndex = first + (long) (random.nextDouble() * (last + 1 - first));
        switch (random.nextInt(12)) {
            case 0 -> store.truncateSuffix(randomIndex);
            case 1 -> store.truncatePrefix(Math.min(randomIndex, last));
            case 2 -> store.shrink();
            case 3 -> store.reset(new LogPosition(last + random.nextInt(100), 1));
            default -> append(store, random, maxPayloadBytes);
        }
    }

    private static void append(LogStore store, Random random, int maxPayloadBytes) throws IOException {
        int count = 1 + random.nextInt(random.nextInt(10) == 0 && maxPayloadBytes < 1000 ? 5000 : 100);
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            entries.add(new LogEntry(store.last().index() + i, 1, new byte[random.nextInt(maxPayloadBytes)]));
        }
        store.append(entries);
    }
}
