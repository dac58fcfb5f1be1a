package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.log.chronicle.ChronicleTestLogs.RecordLocation;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.testkit.log.disk.BadSector;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests damaged Chronicle logs. Damage to synced data loses only the affected entries and never truncates the log.
 * Damage to unsynced data truncates the log there.
 */
@Tag("long")
class ChronicleCorruptionTest {
    private static final int HEADER = Integer.BYTES; // The header follows Chronicle's length prefix.
    private static final int PAYLOAD = HEADER + ChronicleRecordCodec.HEADER_BYTES;

    @TempDir
    private Path folder;

    private Path directory;

    @Test
    void unreadableSectorLosesOnlyItsOwnEntries() throws IOException {
        Path log = folder.resolve("large");
        try (ChronicleLogStore store = ChronicleTestLogs.open(log)) {
            store.append(ChronicleTestLogs.entries(1, 3_000, 1));
            store.sync();
        }
        ChronicleSegment segment = ChronicleSegment.list(log).get(0);
        long sector =
                ChronicleTestLogs.find(log, ChronicleRecordType.ENTRY, 1_500).offset()
                        / BadSector.BYTES
                        * BadSector.BYTES;
        List<Long> lost = new ArrayList<>();
        List<Long> intact = new ArrayList<>();
        try (ChronicleSegmentReader whole = new ChronicleSegmentReader(segment)) {
            segment.release(new BadSector(segment.file(), sector)); // The next reader gets this faulty file.
            for (ChronicleRecordHeader header = whole.next(); header != null; header = whole.next()) {
                boolean isHit = whole.offset() < sector + BadSector.BYTES && whole.end() > sector;
                (isHit ? lost : intact).add(header.queuePosition());
            }
            List<Long> read = new ArrayList<>();
            try (ChronicleSegmentReader damaged = new ChronicleSegmentReader(segment)) {
                for (ChronicleRecordHeader header = damaged.next(); header != null; header = damaged.next()) {
                    if (damaged.payload() != null) {
                        read.add(header.queuePosition());
                    }
                }
            }
            assertEquals(intact, read);
            assertTrue(lost.size() > 10 && lost.size() < 100, lost::toString);
        }
        segment.close();
    }

    /** An unreadable sector was written, and a killed process may have acknowledged its entries without a sync. */
    @Test
    void unreadableUnsyncedSectorIsNotMistakenForATornWrite() throws IOException {
        Path log = folder.resolve("unsynced");
        try (ChronicleLogStore store = ChronicleTestLogs.open(log)) {
            store.append(ChronicleTestLogs.entries(1, 100, 1));
            store.sync();
            store.append(ChronicleTestLogs.entries(101, 3_000, 1));
        }
        long sector =
                ChronicleTestLogs.find(log, ChronicleRecordType.ENTRY, 1_500).offset()
                        / BadSector.BYTES
                        * BadSector.BYTES;
        List<ChronicleSegment> segments = ChronicleSegment.list(log);
        ChronicleSegment segment = segments.get(0);
        segment.release(new BadSector(segment.file(), sector));
        try (ChronicleSyncMarker mark = ChronicleSyncMarker.open(log)) {
            ChronicleLogView found = ChronicleLogRecovery.recover(log, segments, mark);
            assertEquals(3_000, found.last().index());
        } finally {
            segment.close();
        }
        // Repeat the test with no intact record after the unreadable sector.
        try (RandomAccessFile file = new RandomAccessFile(segment.file().toFile(), "rw")) {
            file.setLength(sector + BadSector.BYTES);
        }
        ChronicleSegment shorter = ChronicleSegment.list(log).get(0);
        shorter.release(new BadSector(shorter.file(), sector));
        try (ChronicleSyncMarker mark = ChronicleSyncMarker.open(log)) {
            CorruptLogException reported = assertThrows(
                    CorruptLogException.class, () -> ChronicleLogRecovery.recover(log, List.of(shorter), mark));
            assertTrue(reported.getMessage().contains("the disk can't read what is there"), reported::getMessage);
        } finally {
            shorter.close();
        }
    }

    /**
     * Ways to damage a record in place. Damage to Chronicle's length prefix loses nothing, because the reader ignores
     * the prefix.
     */
    enum RecordCorruption {
        PAYLOAD_BIT(1) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.flip(PAYLOAD + 3);
            }
        },
        HEADER_BIT(1) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.flip(HEADER + 16 + 7); // This flips a bit of the record's index.
            }
        },
        DURABLE_BIT(1) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.flip(HEADER + 32 + 3);
            }
        },
        /** Makes the length prefix wrong by one byte. */
        LENGTH_LOW_BIT(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.flip(0, 1);
            }
        },
        LENGTH_SHORT(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.write(0, (byte) 20, (byte) 0, (byte) 0, (byte) 0);
            }
        },
        LENGTH_HUGE(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.write(0, (byte) 0xF0, (byte) 0xFF, (byte) 0xFF, (byte) 0x3F);
            }
        },
        OWN_PAGE_BIT(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.write(3, (byte) 0x40);
            }
        },
        OWN_PAGE_HUGE(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.write(0, (byte) 0xF0, (byte) 0xFF, (byte) 0xFF, (byte) 0x7F);
            }
        },
        NOT_COMPLETE(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.flip(3); // This flips bit 0x10 in the last byte of the record's length.
                record.write(3, (byte) 0x80);
            }
        },
        END_OF_FILE_MARK(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.write(0, (byte) 0, (byte) 0, (byte) 0, (byte) 0xC0);
            }
        },
        ZERO_WORD(0) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.write(0, new byte[4]);
            }
        },
        ZERO_PAGE(42) {
            @Override
            void applyTo(RecordLocation record) throws IOException {
                record.write(0, new byte[4096]);
            }
        };

        /** The maximum number of short entries that this damage loses. */
        final int maxLostEntries;

        RecordCorruption(int maxLostEntries) {
            this.maxLostEntries = maxLostEntries;
        }

        abstract void applyTo(RecordLocation record) throws IOException;
    }

    @BeforeEach
    void writeALog() throws IOException {
        directory = folder.resolve("log");
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(1, 200, 1));
            store.sync();
        }
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(201, 400, 2));
            store.sync();
        }
    }

    @ParameterizedTest
    @EnumSource
    void damageInNewestSegmentLosesOnlyTheAffectedEntries(RecordCorruption damage) throws IOException {
        assertLossAfterDamage(damage, 300);
    }

    @ParameterizedTest
    @EnumSource
    void damageInEarlierSegmentLosesOnlyTheAffectedEntries(RecordCorruption damage) throws IOException {
        assertLossAfterDamage(damage, 100);
    }

    @ParameterizedTest
    @EnumSource
    void damageToFirstEntryOfASegmentLosesOnlyTheAffectedEntries(RecordCorruption damage) throws IOException {
        assertLossAfterDamage(damage, 1);
        assertLossAfterDamage(damage, 201);
    }

    /** The damage is reported even though no later entry shows that the last entries existed and were synced. */
    @ParameterizedTest
    @EnumSource
    void damageToLastEntriesIsReportedAndNotTruncated(RecordCorruption damage) throws IOException {
        assertLossAfterDamage(damage, 400);
        assertLossAfterDamage(damage, 399);
    }

    private void assertLossAfterDamage(RecordCorruption damage, long index) throws IOException {
        Path copy = folder.resolve("of " + damage + " at " + index);
        copy(copy);
        RecordLocation record = ChronicleTestLogs.find(copy, ChronicleRecordType.ENTRY, index);
        damage.applyTo(record);
        Map<String, String> before = contents(copy);
        try (ChronicleLogStore store = ChronicleTestLogs.open(copy)) {
            assertLost(store, index, damage.maxLostEntries, record);
        }
        assertTrue(contents(copy).entrySet().containsAll(before.entrySet()), "opening must not change existing files");
        try (ChronicleLogStore store = ChronicleTestLogs.open(copy)) {
            store.append(ChronicleTestLogs.entries(401, 402, 2));
            store.sync();
            assertLost(store, index, damage.maxLostEntries, record);
        }
        try (ChronicleLogStore store = ChronicleTestLogs.open(copy)) {
            assertEquals(new LogPosition(402, 2), store.last(), "the log must keep its last entry after reopening");
            assertLost(store, index, damage.maxLostEntries, record);
        }
    }

    private static void assertLost(ChronicleLogStore store, long index, int maxLostEntries, RecordLocation record)
            throws IOException {
        assertEquals(LogPosition.START, store.base());
        long last = store.last().index();
        assertEquals(2, store.last().term());
        if (maxLostEntries == 0) {
            assertEquals(last, ChronicleTestLogs.read(store).size());
            return;
        }
        List<LogEntry> read = new ArrayList<>();
        CorruptLogException reported = assertThrows(CorruptLogException.class, () -> store.read(1, read::add));
        assertEquals(index, reported.index(), reported::getMessage);
        assertTrue(reported.getMessage().contains(record.file() + ", offset " + record.offset()), reported::getMessage);
        assertTrue(reported.through() < index + maxLostEntries, reported::getMessage);
        store.read(reported.through() + 1, read::add);
        assertEquals(last - (reported.through() - index + 1), read.size());
        for (LogEntry entry : read) {
            assertEquals(
                    new String(ChronicleTestLogs.payload(entry.index(), entry.term()), StandardCharsets.US_ASCII),
                    new String(entry.payload(), StandardCharsets.US_ASCII));
        }
    }

    @ParameterizedTest
    @EnumSource
    void unsyncedEntriesAreTruncatedAtTheFirstDamage(RecordCorruption damage) throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(401, 420, 2));
        }
        damage.applyTo(ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 410));
        long last = damage.maxLostEntries == 0 ? 420 : 409;
        for (int i = 0; i < 2; i++) {
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(new LogPosition(last, 2), store.last());
                assertEquals(last, store.read(1, entry -> true));
            }
        }
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(last + 1, last + 2, 3));
        }
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(new LogPosition(last + 2, 3), store.last());
            assertEquals(last + 2, store.read(1, entry -> true));
        }
    }

    /** Simulates a power failure that loses the sync marker's last update. */
    @Test
    void laterRecordProvesThatADamagedRecordWasSynced() throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(401, 410, 2));
            store.sync();
            store.append(ChronicleTestLogs.entries(411, 420, 2));
        }
        Files.delete(directory.resolve(ChronicleSyncMarker.FILE));
        RecordLocation tail = ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 415);
        RecordLocation synced = ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 405);
        // Erase all records from entry 405 up to, but excluding, entry 415, including the length prefixes.
        synced.write(0, new byte[(int) (tail.offset() - synced.offset())]);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(420, store.last().index());
            CorruptLogException reported = assertThrows(CorruptLogException.class, () -> store.read(1, entry -> true));
            assertEquals(405, reported.index());
            assertEquals(414, reported.through());
            assertEquals(6, store.read(415, entry -> true));
        }
    }

    /** A damaged first length prefix that points beyond the file or past all records must not hide any record. */
    @ParameterizedTest
    @ValueSource(ints = {0x7FFF_FFF0, 0x4000_8000, 0x4001_0000, 0x5000_0000})
    void damagedFirstLengthPrefixDoesNotHideTheSegment(int word) throws IOException {
        Files.delete(directory.resolve(ChronicleSyncMarker.FILE));
        Path newest = ChronicleTestLogs.segmentFiles(directory).get(1);
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(word)
                .array();
        new RecordLocation(newest, 0).write(0, bytes);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(400, ChronicleTestLogs.read(store).size());
        }
    }

    /** A client can send a payload that looks like a record at the right offset, but does not know the queue's key. */
    @Test
    void forgedHeaderInsideAPayloadIsIgnored() throws IOException {
        Path forged = folder.resolve("forged");
        long offset;
        try (ChronicleLogStore store = ChronicleTestLogs.open(forged)) {
            store.append(ChronicleTestLogs.entries(1, 1, 1));
            store.append(ChronicleTestLogs.entries(2, 2, 1));
            offset =
                    ChronicleTestLogs.find(forged, ChronicleRecordType.ENTRY, 2).offset();
        }
        Path next = folder.resolve("next");
        try (ChronicleLogStore store = ChronicleTestLogs.open(next)) {
            store.append(ChronicleTestLogs.entries(1, 1, 1));
            byte[] payload = new byte[500];
            for (int at = 0; at + ChronicleRecordCodec.HEADER_BYTES < payload.length; at += 52) {
                long intact = offset + PAYLOAD + at;
                System.arraycopy(header(0, intact - HEADER), 0, payload, at, ChronicleRecordCodec.HEADER_BYTES);
            }
            store.append(List.of(new LogEntry(2, 1, payload)));
            store.append(ChronicleTestLogs.entries(3, 3, 1));
            store.sync();
        }
        assertEquals(
                offset,
                ChronicleTestLogs.find(next, ChronicleRecordType.ENTRY, 2).offset());
        RecordCorruption.HEADER_BIT.applyTo(ChronicleTestLogs.find(next, ChronicleRecordType.ENTRY, 2));
        try (ChronicleLogStore store = ChronicleTestLogs.open(next)) {
            assertEquals(new LogPosition(3, 1), store.last());
            assertEquals(
                    2,
                    assertThrows(CorruptLogException.class, () -> store.read(1, entry -> true))
                            .through());
        }
    }

    /** Returns a forged header of entry 9, at the queue position that follows entry 2. */
    private static byte[] header(int key, long offset) {
        byte[] header = new byte[ChronicleRecordCodec.HEADER_BYTES];
        ChronicleRecordCodec codec = new ChronicleRecordCodec(key);
        codec.encode(
                ChronicleRecordType.ENTRY,
                0,
                ChronicleQueuePosition.of(0, 3),
                new LogPosition(9, 1),
                ChronicleQueuePosition.NONE,
                0,
                header,
                ByteSlice.of(new byte[0]));
        codec.writeHeaderChecksum(header, offset);
        return header;
    }

    /** Simulates a misdirected write that puts a part of another entry in place of the right part. */
    @Test
    void partOfAnotherEntryIsReportedAsDamage() throws IOException {
        byte[] large = new byte[ChronicleQueueWriter.MAX_PAYLOAD_BYTES + 100];
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(List.of(new LogEntry(401, 2, large)));
            RecordLocation part = ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 401);
            long place = ChronicleQueuePosition.of(
                    ChronicleSegment.list(directory).get(2).number(), 2);
            for (var other : List.of(new EntryPart(3, place), new EntryPart(2, place + 1))) {
                writePart(part, other);
                CorruptLogException reported =
                        assertThrows(CorruptLogException.class, () -> store.read(401, entry401 -> true));
                assertTrue(reported.getMessage().contains("expected a part of entry 401"), reported::getMessage);
            }
            writePart(part, new EntryPart(2, place));
            assertEquals(1, store.read(401, entry401 -> true));
        }
    }

    private void writePart(RecordLocation found, EntryPart part) throws IOException {
        byte[] header = new byte[ChronicleRecordCodec.HEADER_BYTES];
        ChronicleRecordCodec codec =
                new ChronicleRecordCodec(ChronicleSegment.list(directory).get(2).key());
        LogPosition entry = new LogPosition(401, part.term());
        codec.encode(
                ChronicleRecordType.ENTRY,
                1,
                part.place(),
                entry,
                ChronicleQueuePosition.NONE,
                0,
                header,
                ByteSlice.of(new byte[100]));
        codec.writeHeaderChecksum(header, found.offset());
        found.write(HEADER, header);
    }

    private record EntryPart(long term, long place) {}

    @Test
    void withoutSyncMarkerTheLogIsTruncatedAfterTheLastRecordKnownToBeSynced() throws IOException {
        Files.write(directory.resolve(ChronicleSyncMarker.FILE), new byte[] {1, 2, 3});
        RecordCorruption.PAYLOAD_BIT.applyTo(ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 400));
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(400, store.last().index(), "the record written at close proves the sync");
        }
        RecordCorruption.HEADER_BIT.applyTo(ChronicleTestLogs.find(directory, ChronicleRecordType.SEGMENT, 400));
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(399, store.last().index());
        }
    }

    /** The bounds in a segment's first record are also known from the earlier segments. */
    @ParameterizedTest
    @EnumSource
    void damagedFirstRecordOfASegmentLosesOnlyEntriesThatWereHitToo(RecordCorruption damage) throws IOException {
        damage.applyTo(ChronicleTestLogs.find(directory, ChronicleRecordType.SEGMENT, 200));
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(new LogPosition(400, 2), store.last());
            if (damage == RecordCorruption.ZERO_PAGE) {
                CorruptLogException reported =
                        assertThrows(CorruptLogException.class, () -> store.read(1, entry -> true));
                assertEquals(201, reported.index());
                assertTrue(reported.through() < 243, reported::getMessage);
            } else {
                assertEquals(400, ChronicleTestLogs.read(store).size());
            }
        }
    }

    @Test
    void damageToTruncatedOrCompactedEntriesIsIgnored() throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(401, 420, 2));
            store.truncateSuffix(411);
            store.truncatePrefix(100);
            store.append(ChronicleTestLogs.entries(411, 412, 3));
            store.sync();
        }
        List<String> before;
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            before = ChronicleTestLogs.read(store);
        }
        RecordCorruption.PAYLOAD_BIT.applyTo(ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 50));
        RecordCorruption.PAYLOAD_BIT.applyTo(ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 100));
        RecordCorruption.PAYLOAD_BIT.applyTo(ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 415));
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(before, ChronicleTestLogs.read(store));
        }
    }

    /** The file is truncated either before its first entry or in the middle of its entries. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 70, 199})
    void truncatedSegmentFileLosesOnlyTheMissingEntries(int left) throws IOException {
        for (int i = 0; i < 2; i++) {
            Path copy = folder.resolve("without " + i);
            copy(copy);
            if (left == 0) {
                new RecordLocation(ChronicleTestLogs.segmentFiles(copy).get(i), 0).truncateHere();
            } else {
                ChronicleTestLogs.find(copy, ChronicleRecordType.ENTRY, i * 200 + left)
                        .truncateHere();
            }
            assertLost(copy, i * 200 + 1, i * 200 + 200, left <= 1);
        }
    }

    @Test
    void missingSegmentFileLosesOnlyItsOwnEntries() throws IOException {
        for (int i = 0; i < 2; i++) {
            Path copy = folder.resolve("without " + i);
            copy(copy);
            Files.delete(ChronicleTestLogs.segmentFiles(copy).get(i));
            assertLost(copy, i * 200 + 1, i * 200 + 200, true);
        }
    }

    /** Asserts that a segment has lost its last entries, or all its entries, and that the other segment is intact. */
    private static void assertLost(Path log, long first, long last, boolean all) throws IOException {
        for (int i = 0; i < 2; i++) {
            try (ChronicleLogStore store = ChronicleTestLogs.open(log)) {
                assertEquals(LogPosition.START, store.base());
                assertEquals(new LogPosition(400, 2), store.last());
                CorruptLogException reported =
                        assertThrows(CorruptLogException.class, () -> store.read(first, entry -> true));
                if (all) {
                    assertEquals(first, reported.index());
                } else {
                    assertTrue(reported.index() > first && reported.index() < last, reported::getMessage);
                }
                assertEquals(last, reported.through());
                assertEquals(200, store.read(first == 1 ? 201 : 1, entry -> entry.index() != 200));
                store.sync();
            }
        }
    }

    @Test
    void logWithoutAnySegmentKeepsItsBoundsAndIsNotRecreated() throws IOException {
        for (Path file : ChronicleTestLogs.segmentFiles(directory)) {
            Files.delete(file);
        }
        assertTrue(new ChronicleLogStoreProvider().existsIn(directory));
        for (int i = 0; i < 2; i++) {
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(new LogPosition(400, 2), store.last());
                CorruptLogException reported =
                        assertThrows(CorruptLogException.class, () -> store.read(1, entry -> true));
                assertEquals(400, reported.through());
                store.sync();
            }
        }
    }

    /** Simulates a misdirected write: an intact record ends up at the offset of another record. */
    @Test
    void intactRecordAtTheWrongOffsetCountsAsDamage() throws IOException {
        RecordLocation one = ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 310);
        one.write(0, bytes(ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 320), 60));
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertLost(store, 310, 1, one);
        }
    }

    /** Simulates a lost write that leaves the records of an older segment in a newer segment's file. */
    @Test
    void olderSegmentContentInANewerFileCountsAsDamage() throws IOException {
        List<Path> files = ChronicleTestLogs.segmentFiles(directory);
        Files.write(files.get(1), Files.readAllBytes(files.get(0)));
        assertLost(directory, 201, 400, true);
    }

    @Test
    void laterFormatIsRefusedWithItsVersionNumber() throws IOException {
        ChronicleTestLogs.writeUnknownFormat(directory, 300);
        IOException refused = assertThrows(IOException.class, () -> ChronicleTestLogs.open(directory));
        assertTrue(refused.getMessage().contains("format 9 is not supported"), refused::getMessage);
        assertFalse(refused instanceof CorruptLogException);
    }

    /** In format 1, the names of the queue directories have no key. */
    @Test
    void earlierFormatIsRefusedWithItsVersionNumber() throws IOException {
        Files.createDirectory(directory.resolve("queue-00000000"));
        IOException refused = assertThrows(IOException.class, () -> ChronicleTestLogs.open(directory));
        assertTrue(refused.getMessage().contains("format 1 is not supported"), refused::getMessage);
        assertFalse(refused instanceof CorruptLogException);
    }

    @ParameterizedTest
    @EnumSource
    void damageWhileTheLogIsOpenIsReportedByReadsAndNeverDelivered(RecordCorruption damage) throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(401, 500, 2));
            for (long index : new long[] {450, 300, 100}) {
                RecordLocation record = ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, index);
                damage.applyTo(record);
                if (damage.maxLostEntries == 0) {
                    assertEquals(500, store.read(1, entry -> true));
                    continue;
                }
                CorruptLogException reported =
                        assertThrows(CorruptLogException.class, () -> store.read(1, entry -> entry.index() < index));
                assertTrue(reported.getMessage().contains(record.file().toString()), reported::getMessage);
                assertEquals(index, reported.index());
                assertTrue(reported.through() < index + damage.maxLostEntries, reported::getMessage);
                assertThrows(CorruptLogException.class, () -> store.read(index, entry -> true));
                assertEquals(1, store.read(reported.through() + 1, entry -> false));
            }
            store.append(ChronicleTestLogs.entries(501, 501, 2));
        }
    }

    private static byte[] bytes(RecordLocation record, int count) throws IOException {
        byte[] bytes = new byte[count];
        try (RandomAccessFile file = new RandomAccessFile(record.file().toFile(), "r")) {
            file.seek(record.offset());
            file.readFully(bytes);
        }
        return bytes;
    }

    private void copy(Path target) throws IOException {
        try (var all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                Files.copy(path, target.resolve(directory.relativize(path)));
            }
        }
    }

    /** Returns the checksum of every file in a directory, by path. */
    private static Map<String, String> contents(Path directory) throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (var all = Files.walk(directory)) {
            for (Path path : all.filter(Files::isRegularFile).toList()) {
                CRC32C crc = new CRC32C();
                crc.update(Files.readAllBytes(path));
                contents.put(path.toString(), HexFormat.of().toHexDigits(crc.getValue()));
            }
        }
        return contents;
    }

    @Test
    void providerOpensALogAtEveryDurabilityLevel() throws IOException {
        for (Durability durability : Durability.values()) {
            try (var store = new ChronicleLogStoreProvider().open(directory, durability)) {
                assertEquals(new LogPosition(400, 2), store.last());
            }
        }
    }
}
