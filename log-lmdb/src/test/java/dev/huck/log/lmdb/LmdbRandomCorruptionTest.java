package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages LMDB's data file at random offsets. The log must either be refused, or keep its bounds and accept further
 * changes. If LMDB crashes the test process, the last line printed names the seed.
 *
 * <p>{@code -Dhuck.lmdb.damages=5000} sets the number of iterations, and {@code -Dhuck.lmdb.seed=17} sets the first
 * seed.
 */
@Tag("long")
class LmdbRandomCorruptionTest {
    private static final List<LmdbDataFileCorruption> KINDS = List.of(LmdbDataFileCorruption.values());
    private static final int ITERATIONS = Integer.getInteger("huck.lmdb.damages", 200);
    private static final int FIRST_SEED = Integer.getInteger("huck.lmdb.seed", 1);

    private final LogStoreProvider provider = new LmdbLogStoreProvider();
    private final List<LogEntry> entries = new ArrayList<>();
    private final List<byte[]> earlier = new ArrayList<>();

    @TempDir
    private Path directory;

    private Path data;
    private LogPosition base = LogPosition.START;
    private byte[] intactFile = new byte[0];
    private byte[] lastCommit = new byte[0];

    @BeforeEach
    void writeLogWithEveryPageKind() throws IOException {
        data = directory.resolve(LmdbEnvironment.DATA_FILE);
        Random random = new Random(0);
        try (LogStore store = open()) {
            append(store, random, 1, 3000);
            store.truncatePrefix(700);
            store.shrink();
            store.truncateSuffix(2500);
            store.truncatePrefix(1200);
            for (int i = 0; i < 8; i++) {
                earlier.add(Files.readAllBytes(data));
                append(store, random, 2, 5);
            }
            store.sync();
            base = store.base();
            store.read(base.index() + 1, entries::add);
        }
        intactFile = Files.readAllBytes(data);
        lastCommit = Files.readAllBytes(directory.resolve(LmdbLastTransactionFile.FILE));
    }

    @Test
    void randomDamageNeitherCrashesTheProcessNorYieldsWrongEntries() throws IOException {
        Map<String, Integer> outcomes = new TreeMap<>();
        Path replaced = directory.resolve(LmdbDataFileRepair.DAMAGED_FILE_NAME);
        for (int seed = FIRST_SEED; seed < FIRST_SEED + ITERATIONS; seed++) {
            Random random = new Random(seed);
            LmdbDataFileCorruption damage = KINDS.get(random.nextInt(KINDS.size()));
            byte[] bytes = intactFile.clone();
            damage.applyTo(bytes, earlier.get(random.nextInt(earlier.size())), random);
            Files.write(data, bytes);
            Files.write(directory.resolve(LmdbLastTransactionFile.FILE), lastCommit);
            String what = damage + ", seed " + seed;
            System.out.println(what);
            Files.deleteIfExists(replaced);
            String outcome = !isUsable(what) ? "refused" : Files.exists(replaced) ? "replaced" : "opened as it is";
            outcomes.merge(damage + " " + outcome, 1, Integer::sum);
        }
        System.out.println(outcomes);
    }

    private boolean isUsable(String damage) throws IOException {
        try (LogStore store = open()) {
            assertEquals(base, store.base(), damage);
            assertEquals(entries.get(entries.size() - 1).index(), store.last().index(), damage);
            checkEntries(store, damage);
            store.truncateSuffix(store.last().index() - 10);
            append(store, new Random(1), 3, 50);
            store.truncatePrefix(store.last().index() - 50);
            store.shrink();
            return true;
        } catch (CorruptLogException e) {
            System.out.println(e.getMessage());
            return false;
        }
    }

    /**
     * Asserts that each readable entry equals the entry written, and that reading can continue after each damaged
     * range.
     */
    private void checkEntries(LogStore store, String damage) throws IOException {
        long next = base.index() + 1;
        while (next <= store.last().index()) {
            try {
                next += store.read(next, entry -> {
                    LogEntry written = entries.get((int) (entry.index() - base.index() - 1));
                    assertEquals(written.term(), entry.term(), damage);
                    assertArrayEquals(written.payload(), entry.payload(), damage);
                    return true;
                });
            } catch (CorruptLogException e) {
                assertTrue(e.index() >= next, damage + ": " + e.getMessage());
                next = e.through() + 1;
            }
        }
    }

    private static void append(LogStore store, Random random, long term, int count) throws IOException {
        List<LogEntry> added = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            byte[] payload = new byte[random.nextInt(random.nextInt(50) == 0 ? 20_000 : 300)];
            random.nextBytes(payload);
            added.add(new LogEntry(store.last().index() + i, term, payload));
        }
        store.append(added);
    }

    private LogStore open() throws IOException {
        return provider.open(directory, Durability.LOW);
    }
}
