package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.DiskSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Env;
import org.lmdbjava.Txn;

/**
 * Tests the behaviour that is specific to the LMDB store: the memory map, deferred deletion, native libraries and
 * failures.
 */
class LmdbLogStoreTest {
    private static final long SMALL_MAP = 256 << 10;

    @TempDir
    private Path directory;

    @Test
    void memoryMapGrowsWhenItIsFull() throws IOException {
        try (LogStore store = open(SMALL_MAP)) {
            for (int i = 1; i <= 500; i++) {
                store.append(entries(i, i, 20_000));
            }
            assertEquals(500, store.read(1, entry -> entry.payload().length == 20_000));
        }
        try (LogStore store = open(SMALL_MAP)) {
            assertEquals(500, store.read(1, entry -> true));
        }
    }

    /** Opening the same data file twice in one process would damage the file. */
    @Test
    void directoryCannotBeOpenedTwiceUnderDifferentPaths() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), directory.resolve("log"));
        LmdbLogStoreProvider provider = new LmdbLogStoreProvider();
        try (LogStore store = provider.open(directory.resolve("log"), Durability.HIGH)) {
            for (Path name : List.of(link, directory.resolve("other/../log"), directory.resolve("log"))) {
                Files.createDirectories(directory.resolve("other"));
                IOException refused = assertThrows(IOException.class, () -> provider.open(name, Durability.HIGH));
                assertTrue(refused.getMessage().contains("has it open already"), refused::getMessage);
            }
            store.append(entries(1, 1, 10));
        }
        provider.open(link, Durability.HIGH).close();
    }

    @Test
    void oneAppendOfManyEntriesIsOneTransaction() throws IOException {
        LmdbEnvironment environment =
                LmdbEnvironment.open(directory, LmdbDiskOperations.REAL, Durability.HIGH, LmdbEnvironment.MAP_SIZE);
        LogDirectory lock = LogDirectory.lock(directory.toRealPath());
        try (LogStore store = LmdbLogStore.open(lock, environment, Durability.HIGH)) {
            long before = environment.read(Txn::id);
            store.append(entries(1, 5000, 100));
            long after = environment.read(Txn::id);
            assertEquals(before + 1, after);
        }
    }

    @Test
    void runningReadBlocksNeitherAppendsNorMapGrowth() throws IOException {
        try (LogStore store = open(SMALL_MAP)) {
            store.append(entries(1, 400, 10));
            long count = store.read(1, entry -> append(store, 20_000));
            assertTrue(count >= 400, () -> "read " + count);
        }
    }

    @Test
    void readEndsEarlyIfDeliveredEntriesAreTruncated() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 1000, 10));
            List<Long> read = new ArrayList<>();
            store.read(1, entry -> {
                if (entry.index() == 200) {
                    replaceSuffix(store, 100);
                }
                return read.add(entry.index());
            });
            assertEquals(273, read.size(), "the batches that had been copied, and no more: 1 + 16 + 256");
        }
    }

    @Test
    void readContinuesToTheNewEndIfOnlyLaterEntriesAreTruncated() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 1000, 10));
            List<Long> read = new ArrayList<>();
            store.read(1, entry -> {
                if (entry.index() == 200) {
                    replaceSuffix(store, 900);
                }
                return read.add(entry.index());
            });
            assertEquals(900, read.size());
        }
    }

    @Test
    void compactedRecordsAreDeletedByLaterAppends() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 3000, 10));
            store.truncatePrefix(2900);
        }
        assertEquals(3000, countRecords());
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            assertEquals(new LogPosition(2900, 1), store.base());
            assertEquals(0, store.read(2900, entry -> true));
            store.append(entries(3001, 3001, 10));
        }
        assertEquals(3001 - 512, countRecords());
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            for (int i = 3002; i <= 3010; i++) {
                store.append(entries(i, i, 10));
            }
            assertEquals(110, store.read(2901, entry -> true));
        }
        assertEquals(110, countRecords());
    }

    @Test
    void shrinkDeletesCompactedRecords() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 25_000, 10));
            store.truncatePrefix(24_999);
            shrink(store);
        }
        assertEquals(1, countRecords());
    }

    static void shrink(LogStore store) throws IOException {
        boolean more = true;
        while (more) {
            more = store.shrink();
        }
    }

    /** Makes one disk step fail, after a given number of successful steps. */
    private static final class StepFailureInjector implements DiskSteps {
        private int stepsUntilFailure = Integer.MAX_VALUE;

        private void step() throws IOException {
            if (stepsUntilFailure-- == 0) {
                throw new IOException("planned");
            }
        }

        @Override
        public void beforeChange() throws IOException {
            step();
        }

        @Override
        public void beforeSync(Path path) throws IOException {
            step();
        }

        @Override
        public void afterChange() {}

        @Override
        public void written(Path file, long from, long to) {}

        @Override
        public void afterSync(Path path) {}
    }

    @Test
    void readsStillWorkAfterAFailureAtAnyStepOfShrinking(@TempDir Path folder) throws IOException {
        int steps = 0;
        int failures = 0;
        boolean all = false;
        while (!all) {
            Path log = folder.resolve("" + steps);
            StepFailureInjector failing = new StepFailureInjector();
            InstrumentedLmdbDisk disk = new InstrumentedLmdbDisk(failing, Durability.HIGH);
            try (LogStore store = LmdbLogStore.open(log, disk, Durability.HIGH, LmdbEnvironment.MAP_SIZE)) {
                store.append(List.of(new LogEntry(1, 1, new byte[3 << 20]), new LogEntry(2, 1, new byte[100])));
                store.truncatePrefix(1);
                failing.stepsUntilFailure = steps++;
                try {
                    shrink(store);
                } catch (IOException e) {
                    failures++; // A failure during the copy is not thrown; it only aborts the attempt.
                }
                all = failing.stepsUntilFailure >= 0;
                assertEquals(1, store.read(2, entry -> true), "after a failure at step " + steps);
            }
        }
        System.out.println(steps + " steps, " + failures + " failures");
        assertTrue(failures > 2 && steps > 5, steps + " steps, " + failures + " failures");
    }

    /** The copy takes several chunks. Between the chunks the log is truncated, compacted, appended to and read. */
    @Test
    void mostlyFreeDataFileShrinksWhileTheLogIsUsed() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 20_000, 1000));
            store.truncatePrefix(15_000);
            long before = store.sizeInBytes();
            long next = 20_001;
            int chunks = 0;
            List<Long> read = new ArrayList<>();
            while (store.shrink()) {
                chunks++;
                if (chunks % 3 == 0) {
                    store.truncateSuffix(next - 100);
                    store.append(entries(next - 100, next + 9, 1000));
                    next += 10;
                }
                if (chunks == 5) {
                    store.truncatePrefix(15_500);
                    store.read(15_501, entry -> read.add(entry.index()) && entry.index() < 15_510);
                }
            }
            assertTrue(chunks > 6, "in " + chunks + " pieces");
            assertTrue(store.sizeInBytes() < before / 2, "from " + before + " to " + store.sizeInBytes());
            assertEquals(new LogPosition(15_500, 1), store.base());
            assertEquals(next - 1, store.last().index());
            assertEquals(next - 15_501, store.read(15_501, entry -> entry.payload().length == 1000));
            assertFalse(store.shrink(), "there is nothing left to do");
            store.append(entries(next, next, 1000));
            assertEquals(List.of(), shrinkFolders());
        }
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            assertEquals(store.last().index() - 15_500, store.read(15_501, entry -> true));
        }
    }

    @Test
    void runningReadContinuesAfterTheDataFileIsReplaced() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 10_000, 1000));
            store.truncatePrefix(9_000);
            long before = store.sizeInBytes();
            assertEquals(1000, store.read(9_001, entry -> entry.index() != 9_010 || shrunk(store)));
            assertTrue(store.sizeInBytes() < before / 2);
        }
    }

    private static boolean shrunk(LogStore store) {
        try {
            shrink(store);
            return true;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** A process that is killed while it shrinks the data file leaves a partial copy behind. */
    @Test
    void unfinishedCopyOfTheDataFileIsDeletedByResetAndByTheNextOpen() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 10_000, 1000));
            store.truncatePrefix(7_000);
            while (shrinkFolders().isEmpty()) {
                assertTrue(store.shrink());
            }
            store.reset(new LogPosition(7, 1));
            assertEquals(List.of(), shrinkFolders(), "a reset must discard the copy");
        }
        Files.createDirectory(directory.resolve("smaller"));
        Files.write(directory.resolve("smaller").resolve("data.mdb"), new byte[100]);
        open(LmdbEnvironment.MAP_SIZE).close();
        assertEquals(List.of(), shrinkFolders());
    }

    private List<String> shrinkFolders() throws IOException {
        return files().stream().filter("smaller"::equals).toList();
    }

    @Test
    void resetAlsoDeletesCompactedRecords() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 3000, 10));
            store.truncatePrefix(2900);
            store.reset(new LogPosition(7, 1));
        }
        assertEquals(0, countRecords());
    }

    @Test
    void hundredsOfThousandsOfEntriesAreTruncatedInOneCall() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 300_000, 200));
            store.truncateSuffix(2);
            assertEquals(1, store.read(1, entry -> true));
        }
        assertEquals(1, countRecords());
    }

    @Test
    void dataFileDoesNotGrowWhileCompactionKeepsUpWithAppends() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            long size = 0;
            for (int round = 0; round < 40; round++) {
                store.append(entries(round * 1000 + 1, round * 1000 + 1000, 100));
                store.truncatePrefix(round * 1000 + 500);
                if (round == 10) {
                    size = store.sizeInBytes();
                }
            }
            long grown = store.sizeInBytes();
            assertTrue(grown <= size * 1.3, "from " + size + " to " + grown);
        }
    }

    @Test
    void afterAFailedChangeAllLaterChangesAreRefusedWithItsCause() throws IOException {
        LmdbEnvironment environment =
                LmdbEnvironment.open(directory, LmdbDiskOperations.REAL, Durability.HIGH, LmdbEnvironment.MAP_SIZE);
        LogDirectory lock = LogDirectory.lock(directory.toRealPath());
        try (LogStore store = LmdbLogStore.open(lock, environment, Durability.HIGH)) {
            store.append(entries(1, 3, 10));
            environment.close();
            IOException first = assertThrows(IOException.class, () -> store.append(entries(4, 4, 10)));
            for (StoreChange change : List.<StoreChange>of(
                    () -> store.append(entries(4, 4, 10)),
                    () -> store.truncateSuffix(3),
                    () -> store.truncatePrefix(1),
                    () -> store.reset(LogPosition.START),
                    store::sync,
                    store::shrink)) {
                IOException later = assertThrows(IOException.class, change::make);
                assertSame(first, later.getCause());
            }
            assertEquals(new LogPosition(3, 1), store.last());
        }
    }

    @Test
    void firstSyncSyncsRecoveredDataAndItsFailureIsPermanent() throws IOException {
        for (Durability durability : Durability.values()) {
            LmdbEnvironment environment =
                    LmdbEnvironment.open(directory, LmdbDiskOperations.REAL, durability, LmdbEnvironment.MAP_SIZE);
            LogDirectory lock = LogDirectory.lock(directory.toRealPath());
            try (LogStore store = LmdbLogStore.open(lock, environment, durability)) {
                environment.close(); // Makes any real sync fail.
                IOException first = assertThrows(IOException.class, store::sync, durability::name);
                IOException later = assertThrows(IOException.class, store::sync);
                assertSame(first, later.getCause());
            }
        }
    }

    @Test
    void invalidArgumentDoesNotFailTheStore() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            assertThrows(IllegalArgumentException.class, () -> store.append(entries(2, 2, 10)));
            store.append(entries(1, 1, 10));
        }
    }

    @Test
    void nativeLibraryIsUnpackedIntoTheStoreOnlyOnce() throws IOException {
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(1, 1, 10));
        }
        List<String> before = files();
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            store.append(entries(2, 2, 10));
        }
        assertEquals(before, files());
    }

    @Test
    void partiallyWrittenNativeLibraryIsReplaced() throws IOException {
        String name = LmdbLibraryLoader.libraryName(System.getProperty("os.name"), System.getProperty("os.arch"));
        Path library = directory.resolve("liblmdb-" + name);
        Files.writeString(library, "half");
        LmdbLibraryLoader.unpack(library, "whole".getBytes(java.nio.charset.StandardCharsets.US_ASCII));
        assertEquals("whole", Files.readString(library));
        assertEquals(List.of(library.getFileName().toString()), files());
    }

    @Test
    void storeWorksWithoutOpeningAnyJdkPackage() {
        assertTrue(LmdbLogStore.class.getModule().isNamed(), "this test runs on the module path");
        Module jdk = Object.class.getModule();
        for (Module module : List.of(LmdbLogStore.class.getModule(), Env.class.getModule())) {
            for (String name : List.of("java.nio", "sun.nio.ch", "java.lang", "jdk.internal.misc")) {
                assertFalse(jdk.isOpen(name, module), () -> name + " is open to " + module);
            }
        }
    }

    private interface StoreChange {
        void make() throws IOException;
    }

    private LogStore open(long mapSize) throws IOException {
        return LmdbLogStore.open(directory, LmdbDiskOperations.REAL, Durability.MEDIUM, mapSize);
    }

    /** Counts the records on disk, including compacted records that are not deleted yet. */
    private long countRecords() throws IOException {
        try (LmdbEnvironment environment =
                LmdbEnvironment.open(directory, LmdbDiskOperations.REAL, Durability.MEDIUM, LmdbEnvironment.MAP_SIZE)) {
            return environment.read(transaction -> environment.entries().stat(transaction).entries);
        }
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    /** A process that is killed while it creates a log must leave a directory that this store recognises as its own. */
    @Test
    void partiallyCreatedLogIsRecognisedAsALog() throws IOException {
        Path made = directory.resolve("made");
        Files.createDirectories(made.resolve(LogDirectory.LOCK)); // Makes locking fail.
        LmdbLogStoreProvider provider = new LmdbLogStoreProvider();
        assertThrows(IOException.class, () -> provider.open(made, Durability.HIGH));
        assertTrue(provider.existsIn(made));
        Files.delete(made.resolve(LogDirectory.LOCK));
        provider.open(made, Durability.HIGH).close();
    }

    /** Simulates a crash or power failure while LMDB initialises a new data file. */
    @Test
    void partiallyCreatedDataFileIsDiscarded() throws IOException {
        Path half = Files.createDirectory(directory.resolve("new"));
        Files.write(half.resolve(LmdbEnvironment.DATA_FILE), new byte[8192]);
        Files.write(half.resolve(LmdbLastTransactionFile.FILE), new byte[0]);
        try (LogStore store = open(LmdbEnvironment.MAP_SIZE)) {
            assertEquals(LogPosition.START, store.last());
        }
        assertFalse(Files.exists(half));
    }

    private static boolean append(LogStore store, int payload) {
        try {
            long next = store.last().index() + 1;
            if (next <= 800) {
                store.append(entries(next, next, payload));
            }
            return true;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void replaceSuffix(LogStore store, long from) {
        try {
            store.truncateSuffix(from + 1);
            store.truncateSuffix(from);
            store.append(List.of(new LogEntry(from, 2, new byte[1])));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static List<LogEntry> entries(long from, long to, int payload) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> new LogEntry(index, 1, new byte[payload]))
                .toList();
    }
}
