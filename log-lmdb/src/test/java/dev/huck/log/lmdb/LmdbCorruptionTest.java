package dev.huck.log.lmdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Txn;

/** Tests damaged LMDB logs. Damage must be reported with its location, and must never be skipped silently. */
@Tag("long")
class LmdbCorruptionTest {
    private final LogStoreProvider provider = new LmdbLogStoreProvider();

    @TempDir
    private Path directory;

    private Path data;

    @BeforeEach
    void writeALog() throws IOException {
        data = directory.resolve(LmdbEnvironment.DATA_FILE);
        try (LogStore store = open()) {
            store.append(entries(1, 2000));
            store.truncatePrefix(10);
        }
    }

    @Test
    void missingOrEmptyDataFileIsReportedAndNotRecreated() throws IOException {
        Files.write(data, new byte[0]);
        assertReported("is missing or empty");
        assertEquals(0, Files.size(data));
        Files.delete(data);
        assertTrue(provider.existsIn(directory));
        assertReported("is missing or empty");
        assertFalse(Files.exists(data));
    }

    /** Truncating the data file also removes the list of free pages. */
    @Test
    void truncatedDataFileIsReported() throws IOException {
        for (long length : new long[] {Files.size(data) - 4096, 50_000, 5_000, 1_000}) {
            truncateDataFile(length);
            assertReported("goes beyond the end of the file");
        }
        assertFalse(
                Files.exists(directory.resolve(LmdbDataFileRepair.DAMAGED_FILE_NAME)), "no repair may be attempted");
    }

    @Test
    void damagedPageLosesOnlyItsOwnEntries() throws IOException {
        for (long index : new long[] {11, 500, 1000, 2000}) {
            zeroPageOf(index);
        }
        byte[] damaged = Files.readAllBytes(data);
        try (LogStore store = open()) {
            assertEquals(new LogPosition(10, 1), store.base());
            assertEquals(new LogPosition(2000, 1), store.last());
            int left = 0;
            for (long index = 11; index <= 2000; index++) {
                left += isReadable(store, index) ? 1 : 0;
            }
            assertTrue(left > 1800 && left < 1990, left + " are left");
        }
        assertArrayEquals(damaged, Files.readAllBytes(directory.resolve(LmdbDataFileRepair.DAMAGED_FILE_NAME)));
        assertFalse(Files.exists(directory.resolve(LmdbDataFileRepair.FOLDER)));
    }

    private static boolean isReadable(LogStore store, long index) throws IOException {
        try {
            return store.read(index, entry -> entry.index() < index) == 1;
        } catch (CorruptLogException e) {
            assertEquals(index, e.index());
            return false;
        }
    }

    /** If a page write is lost, the page's earlier entries reappear, intact and with the right indexes. */
    @Test
    void truncatedEntriesAreNeverMistakenForTheirReplacements() throws IOException {
        List<byte[]> earlier = new ArrayList<>();
        earlier.add(Files.readAllBytes(data));
        try (LogStore store = open()) {
            store.truncateSuffix(500);
            for (int count : new int[] {1, 1, 1, 1000, 1, 1, 500, 1, 1, 1}) {
                long next = store.last().index() + 1;
                store.append(LongStream.range(next, next + count)
                        .mapToObj(index -> new LogEntry(index, 2, new byte[100]))
                        .toList());
                earlier.add(Files.readAllBytes(data));
            }
        }
        byte[] whole = earlier.remove(earlier.size() - 1);
        byte[] number = Files.readAllBytes(directory.resolve(LmdbLastTransactionFile.FILE));
        for (byte[] before : earlier) {
            for (int page = 2 * 4096; page < before.length; page += 4096) {
                if (!Arrays.equals(before, page, page + 4096, whole, page, page + 4096)) {
                    byte[] damaged = whole.clone();
                    System.arraycopy(before, page, damaged, page, 4096);
                    Files.write(data, damaged);
                    Files.write(directory.resolve(LmdbLastTransactionFile.FILE), number);
                    assertNoStaleEntries(new LogPosition(2007, 2));
                }
            }
        }
    }

    /** Asserts that all readable entries up to index 499 have term 1, and all later entries have term 2. */
    private void assertNoStaleEntries(LogPosition last) throws IOException {
        try (LogStore store = open()) {
            assertEquals(last, store.last());
            long[] next = {store.base().index() + 1};
            while (next[0] <= last.index()) {
                try {
                    store.read(next[0], entry -> {
                        assertEquals(entry.index() < 500 ? 1 : 2, entry.term(), () -> "of entry " + entry.index());
                        next[0]++;
                        return true;
                    });
                } catch (CorruptLogException e) {
                    next[0] = e.through() + 1;
                }
            }
        } catch (CorruptLogException e) {
            assertEquals(0, e.index(), "the whole log must be refused");
        }
    }

    /** Large payloads are stored on overflow pages, where a client can write bytes that look like a leaf page. */
    @Test
    void forgedPageInsideAPayloadIsNotSalvaged() throws IOException {
        byte[] payload = new byte[20_000];
        Arrays.fill(payload, (byte) 77);
        try (LogStore store = open()) {
            store.append(List.of(new LogEntry(2001, 1, payload)));
        }
        byte[] bytes = Files.readAllBytes(data);
        int forged = pageOf(bytes, Arrays.copyOf(payload, 4096));
        System.arraycopy(bytes, pageOf(bytes, recordOf(500)), bytes, forged, 4096);
        ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).putLong(forged, forged / 4096);
        Files.write(data, bytes);
        zeroPageOf(500, forged);
        byte[] damaged = Files.readAllBytes(data);
        for (boolean isReferredTo : new boolean[] {true, false}) {
            Files.write(data, damaged);
            if (!isReferredTo) {
                zeroPageOf(2001, forged);
            }
            try (LogStore store = open()) {
                assertFalse(isReadable(store, 500));
                assertTrue(isReadable(store, 1500));
            }
        }
    }

    private static int pageOf(byte[] bytes, byte[] content) {
        for (int at = bytes.length - content.length; at >= 0; at--) {
            if (Arrays.equals(bytes, at, at + content.length, content, 0, content.length)) {
                return at / 4096 * 4096;
            }
        }
        throw new AssertionError("the file does not contain these bytes");
    }

    private static byte[] recordOf(long index) {
        return ByteBuffer.allocate(Long.BYTES + 1).putLong(index).put((byte) 2).array();
    }

    private void zeroPageOf(long index) throws IOException {
        zeroPageOf(index, -1);
    }

    private void zeroPageOf(long index, int spared) throws IOException {
        byte[] bytes = Files.readAllBytes(data);
        byte[] record = recordOf(index);
        for (int at = 0; at + record.length <= bytes.length; at++) {
            int page = at / 4096 * 4096;
            if (page != spared && Arrays.equals(bytes, at, at + record.length, record, 0, record.length)) {
                Arrays.fill(bytes, page, page + 4096, (byte) 0);
            }
        }
        Files.write(data, bytes);
    }

    private void truncateDataFile(long length) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(data.toFile(), "rw")) {
            file.setLength(length);
        }
    }

    @Test
    void dataFileFullOfZerosIsReported() throws IOException {
        Files.write(data, new byte[(int) Files.size(data)]);
        assertReported("is damaged, or not an LMDB file");
    }

    /** Simulates the loss of whole pages by deleting their records. */
    @Test
    void missingRecordsLoseOnlyTheirOwnEntries() throws IOException {
        remove(1, 11);
        remove(1000, 1400);
        remove(1990, 2000);
        for (int i = 0; i < 2; i++) {
            try (LogStore store = open()) {
                assertEquals(new LogPosition(10, 1), store.base());
                assertEquals(new LogPosition(2000, 1), store.last());
                assertLost(store, 11, 11);
                assertLost(store, 12, 1000, 1400);
                assertLost(store, 1401, 1990, 2000);
                // The new bounds are lost entries whose term can be inferred from their neighbours.
                store.truncatePrefix(1100);
                store.truncateSuffix(1995);
                assertEquals(new LogPosition(1100, 1), store.base());
                assertEquals(new LogPosition(1994, 1), store.last());
                assertLost(store, 1101, 1400);
                assertLost(store, 1401, 1990, 1994);
                store.reset(LogPosition.START);
            }
            writeALog();
            remove(11, 11);
            remove(1000, 1400);
            remove(1990, 2000);
        }
    }

    /** The term of a lost entry is not guessed if its neighbours have different terms. */
    @Test
    void truncationIsRefusedIfTheTermOfTheNewBoundIsLost() throws IOException {
        try (LogStore store = open()) {
            store.append(List.of(new LogEntry(2001, 2, new byte[9]), new LogEntry(2002, 3, new byte[9])));
        }
        remove(2001, 2001);
        try (LogStore store = open()) {
            for (StoreChange change :
                    List.<StoreChange>of(log -> log.truncateSuffix(2002), log -> log.truncatePrefix(2001))) {
                CorruptLogException refused = assertThrows(CorruptLogException.class, () -> change.apply(store));
                assertTrue(refused.getMessage().contains("entry 2001: its term is lost"), refused::getMessage);
                assertEquals(new LogPosition(2002, 3), store.last());
            }
            store.truncateSuffix(2001);
            assertEquals(new LogPosition(2000, 1), store.last());
        }
    }

    /** LMDB's binary search misses the records around a key that is out of order. */
    @Test
    void damagedKeyLosesOnlyItsOwnEntry() throws IOException {
        for (long wrong : new long[] {1000 ^ 8, 1000 ^ 64, 1000 ^ 256, 1000 ^ 2048, 1000 | 1L << 40, 1000 | 1L << 63}) {
            replaceKey(1000, wrong);
            try (LogStore store = open()) {
                assertLost(store, 11, 1000, 1000);
                assertEquals(1000, store.read(1001, entry -> true));
                assertEquals(1, store.read(999, entry -> entry.index() < 999));
                store.append(List.of(new LogEntry(2001, 1, new byte[100])));
                store.truncateSuffix(1000);
                assertEquals(989, store.read(11, entry -> true));
                store.append(entries(1000, 2000));
                assertEquals(1990, store.read(11, entry -> true));
            }
        }
    }

    @Test
    void damagedKeyOfTheLastEntryDoesNotBlockAppends() throws IOException {
        for (long wrong : new long[] {2000 | 1, 2000 | 1L << 40}) {
            replaceKey(2000, wrong);
            try (LogStore store = open()) {
                assertEquals(new LogPosition(2000, 1), store.last());
                store.append(entries(2001, 2010));
                assertLost(store, 11, 2000, 2000);
                assertEquals(10, store.read(2001, entry -> true));
                store.truncateSuffix(2000);
                store.append(entries(2000, 2000));
            }
        }
    }

    @Test
    void damagedKeyOfACompactedEntryDoesNotBlockDeletion() throws IOException {
        replaceKey(5, 5 | 1L << 40);
        try (LogStore store = open()) {
            store.truncatePrefix(1999);
            LmdbLogStoreTest.shrink(store);
        }
        editEnvironment((environment, transaction) ->
                assertEquals(1, environment.entries().stat(transaction).entries));
    }

    @Test
    void missingBoundsRecordIsReported() throws IOException {
        editEnvironment((environment, transaction) -> environment.meta().drop(transaction));
        assertReported("the record of the log's bounds is missing");
    }

    @Test
    void damageToOneCopyOfTheBoundsRecordIsTolerated() throws IOException {
        for (String copy : List.of("base", "copy")) {
            for (int at = 0; at < 37; at += 4) {
                int place = at;
                editEnvironment((environment, transaction) -> flipBitInBounds(environment, transaction, copy, place));
                try (LogStore store = open()) {
                    assertEquals(new LogPosition(10, 1), store.base());
                    assertEquals(2000, store.last().index());
                    store.truncatePrefix(10);
                    store.truncateSuffix(2000);
                    store.append(entries(2000, 2000)); // Rewrites both copies of the bounds.
                }
            }
        }
    }

    @Test
    void damageToBothCopiesOfTheBoundsRecordIsReported() throws IOException {
        editEnvironment((environment, transaction) -> {
            flipBitInBounds(environment, transaction, "base", 20);
            flipBitInBounds(environment, transaction, "copy", 9);
        });
        assertReported("the record of the log's bounds is damaged");
    }

    @Test
    void otherFormatIsRefusedWithItsVersionNumber() throws IOException {
        editEnvironment((environment, transaction) -> {
            flipBitInBounds(environment, transaction, "base", 0);
            flipBitInBounds(environment, transaction, "copy", 0);
        });
        IOException refused = assertThrows(IOException.class, this::open);
        assertTrue(refused.getMessage().contains("format 2 is not supported"), refused::getMessage);
        assertFalse(refused instanceof CorruptLogException);
    }

    @Test
    void indexAndTermOfADamagedLastEntryAreStillKnown() throws IOException {
        editEnvironment((environment, transaction) -> {
            ByteBuffer value = ByteBuffer.allocateDirect(40).put(0, (byte) 1);
            environment.entries().put(transaction, new LmdbEntryCodec(data).key(2000), value);
        });
        try (LogStore store = open()) {
            assertEquals(new LogPosition(2000, 1), store.last());
            assertLost(store, 11, 2000, 2000);
        }
    }

    /** Simulates bit rot by changing the bytes of the data file itself. */
    @Test
    void flippedPayloadBitIsReportedWithTheEntryIndexOnRead() throws IOException {
        Path other = directory.resolve("other");
        byte[] mark = "a payload that is found again".getBytes(StandardCharsets.US_ASCII);
        try (LogStore store = provider.open(other, Durability.HIGH)) {
            for (int index = 1; index <= 300; index++) {
                store.append(List.of(new LogEntry(index, 1, index == 170 ? mark : new byte[100])));
            }
        }
        flip(other.resolve(LmdbEnvironment.DATA_FILE), mark);
        try (LogStore store = provider.open(other, Durability.HIGH)) {
            CorruptLogException reported = assertThrows(CorruptLogException.class, () -> store.read(1, entry -> true));
            assertEquals(170, reported.index());
            assertTrue(reported.getMessage().contains(other.toRealPath().toString()), reported::getMessage);
        }
    }

    private static void flip(Path file, byte[] mark) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int found = 0;
        for (int at = 0; at + mark.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + mark.length, mark, 0, mark.length)) {
                bytes[at] ^= 1;
                found++;
            }
        }
        assertTrue(found > 0);
        Files.write(file, bytes);
    }

    /** Moving a log away also moves the native library that was unpacked into its directory. */
    @Test
    void newLogCanBeCreatedAfterADamagedLogWasMovedAway() throws IOException {
        Path log = directory.resolve("log");
        provider.open(log, Durability.HIGH).close();
        Files.delete(log.resolve(LmdbEnvironment.DATA_FILE));
        assertThrows(CorruptLogException.class, () -> provider.open(log, Durability.HIGH));
        Files.move(log, directory.resolve("log.bad"));
        try (LogStore store = provider.open(log, Durability.HIGH)) {
            assertEquals(LogPosition.START, store.last());
        }
    }

    @Test
    void damagedLastCommitFileLosesNoEntry() throws IOException {
        Files.write(directory.resolve(LmdbLastTransactionFile.FILE), new byte[] {1, 2, 3});
        try (LogStore store = open()) {
            assertEquals(2000, store.last().index());
        }
    }

    private LogStore open() throws IOException {
        return provider.open(directory, Durability.HIGH);
    }

    private CorruptLogException assertReported(String what) {
        CorruptLogException reported = assertThrows(CorruptLogException.class, this::open);
        assertTrue(reported.getMessage().contains(data.toString()), reported::getMessage);
        assertTrue(reported.getMessage().contains(what), reported::getMessage);
        return reported;
    }

    private static List<LogEntry> entries(long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> new LogEntry(index, 1, new byte[100]))
                .toList();
    }

    /** Asserts that a read delivers the entries before the damage, and then reports the damaged range. */
    private static void assertLost(LogStore store, long from, long first, long last) {
        long[] read = new long[1];
        CorruptLogException reported = assertThrows(
                CorruptLogException.class, () -> store.read(from, entry -> entry.index() == from + read[0]++));
        assertEquals(first - from, read[0], reported::getMessage);
        assertEquals(first, reported.index(), reported::getMessage);
        assertEquals(last, reported.through(), reported::getMessage);
    }

    private static void assertLost(LogStore store, long first, long last) {
        assertLost(store, first, first, last);
    }

    private void remove(long from, long to) throws IOException {
        editEnvironment((environment, transaction) -> {
            for (long index = from; index <= to; index++) {
                environment.entries().delete(transaction, new LmdbEntryCodec(data).key(index));
            }
        });
    }

    /** Overwrites a record's key in the file, as bit rot would, so that the record stays in its old position. */
    private void replaceKey(long index, long wrong) throws IOException {
        byte[] bytes = Files.readAllBytes(data);
        byte[] record = recordOf(index);
        int found = 0;
        for (int at = 0; at + record.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + record.length, record, 0, record.length)) {
                ByteBuffer.wrap(bytes).putLong(at, wrong);
                found++;
            }
        }
        assertTrue(found > 0);
        Files.write(data, bytes);
    }

    private static void flipBitInBounds(LmdbEnvironment environment, Txn<ByteBuffer> transaction, String copy, int at) {
        byte[] name = copy.getBytes(StandardCharsets.US_ASCII);
        ByteBuffer key = ByteBuffer.allocateDirect(name.length).put(name).flip();
        ByteBuffer stored = environment.meta().get(transaction, key);
        ByteBuffer changed = ByteBuffer.allocateDirect(stored.remaining());
        changed.put(stored).put(at, (byte) (changed.get(at) ^ 1)).flip();
        environment.meta().put(transaction, key, changed);
    }

    private interface StoreChange {
        void apply(LogStore store) throws IOException;
    }

    private interface RawEdit {
        void apply(LmdbEnvironment environment, Txn<ByteBuffer> transaction);
    }

    private void editEnvironment(RawEdit damage) throws IOException {
        try (LmdbEnvironment environment =
                LmdbEnvironment.open(directory, LmdbDiskOperations.REAL, Durability.HIGH, LmdbEnvironment.MAP_SIZE)) {
            LmdbLogBoundsCodec codec = new LmdbLogBoundsCodec(data);
            LmdbLogState log = environment.read(transaction -> codec.get(environment.meta(), transaction));
            environment.write(transaction -> {
                codec.put(environment.meta(), transaction, log); // Every transaction must write the bounds.
                damage.apply(environment, transaction);
                return 0;
            });
        }
    }
}
