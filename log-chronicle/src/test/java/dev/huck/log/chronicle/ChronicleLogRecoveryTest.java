package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.log.chronicle.ChronicleTestLogs.RecordLocation;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a log opens without delay after a crash or power failure, with no entry lost and no truncated entry
 * restored.
 */
class ChronicleLogRecoveryTest {
    @TempDir
    private Path folder;

    private Path directory;

    @BeforeEach
    void writeALog() throws IOException {
        directory = folder.resolve("log");
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(1, 9, 1));
            store.sync();
        }
    }

    /**
     * Simulates a process killed while Chronicle creates a segment. Chronicle itself would wait for the dead process to
     * finish the segment.
     */
    @Test
    @Timeout(60)
    void partiallyCreatedSegmentIsDeleted() throws IOException {
        byte[][] left = {{}, new byte[100_000], {0, 0, 0, (byte) 0x80}, {40, 0, 0, (byte) 0xC0, 1, 2, 3}};
        for (byte[] content : left) {
            Path queue = ChronicleSegment.queue(directory, 77, 0);
            Path file = ChronicleSegment.file(queue, 77);
            Files.createDirectories(queue);
            Files.write(file, content);
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(
                        ChronicleTestLogs.described(ChronicleTestLogs.entries(1, 9, 1)), ChronicleTestLogs.read(store));
                store.sync();
                assertFalse(Files.exists(file));
                assertFalse(Files.exists(queue));
            }
            ChronicleSegment.list(directory).stream()
                    .filter(segment -> segment.number() > 0)
                    .forEach(this::delete);
            Files.delete(directory.resolve(ChronicleSyncMarker.FILE));
        }
    }

    private void delete(ChronicleSegment segment) {
        try {
            segment.delete(ChronicleDiskOperations.REAL);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Simulates a process with the same PID that was killed while it held Chronicle's lock. */
    @Test
    @Timeout(60)
    void leftoverChronicleMetadataIsNeverReused() throws IOException {
        Path queue = ChronicleSegment.queue(directory, 1, 0);
        Files.createDirectories(queue);
        Files.write(queue.resolve("metadata.cq4t"), new byte[131_072]);
        Files.write(ChronicleTestLogs.queue(directory, 0).resolve("metadata.cq4t"), new byte[131_072]);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(10, 12, 1));
            assertFalse(Files.exists(queue));
        }
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(12, store.last().index());
        }
    }

    @Test
    void repeatedOpeningDoesNotGrowTheLog() throws IOException {
        for (int i = 0; i < 10; i++) {
            openAndSync();
            ChronicleTestLogs.open(directory).close();
        }
        assertEquals(2, ChronicleTestLogs.segmentFiles(directory).size());
        try (Stream<Path> queues = Files.list(directory)) {
            assertEquals(5, queues.count(), "the lock, the mark and three queues, of which the newest is empty");
        }
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(1, 9, 1)), ChronicleTestLogs.read(store));
        }
    }

    @Test
    void reopeningReleasesThePreallocatedSpaceOfThePreviousSegment() throws IOException {
        openAndSync();
        long end =
                ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 9).offset();
        assertTrue(Files.size(ChronicleTestLogs.segmentFiles(directory).get(0)) < end + 200);
    }

    /**
     * A truncation was written but its sync failed. After reopening, the store writes the bounds again and syncs them.
     */
    @Test
    void unsyncedTruncationSurvivesAPowerFailureAfterReopenAndSync() throws IOException {
        useFreshDirectory();
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(1, 9, 1));
            store.truncateSuffix(5);
        }
        openAndSync();
        ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 4).truncateHere();
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(1, 4, 1)), ChronicleTestLogs.read(store));
        }
    }

    @Test
    void unsyncedResetSurvivesAPowerFailureAfterReopenAndSync() throws IOException {
        useFreshDirectory();
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(1, 9, 1));
            store.reset(new LogPosition(5, 2));
        }
        RecordLocation reset = ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 5);
        Path file = reset.file();
        byte[] old = Arrays.copyOf(Files.readAllBytes(file), (int) reset.offset());
        openAndSync();
        // The power failure also undoes the deletion of the old segment.
        assertFalse(Files.exists(file));
        Files.createDirectories(ChronicleSegment.queueOf(new ChronicleSegment(0, file)));
        Files.write(file, old);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(new LogPosition(5, 2), store.base());
            assertEquals(new LogPosition(5, 2), store.last());
        }
    }

    /**
     * Entries that a failed sync left only in the page cache vanish in a power failure. In this test the entries were
     * rewritten before the power failure.
     */
    @Test
    void rewrittenEntriesSurviveTheLossOfTheirUnsyncedOriginals() throws IOException {
        useFreshDirectory();
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(1, 9, 1));
            store.truncateSuffix(5);
            store.append(ChronicleTestLogs.entries(5, 7, 2));
        }
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.truncateSuffix(5);
            store.append(ChronicleTestLogs.entries(5, 6, 2));
            store.sync();
        }
        truncateAtFirstRecord(ChronicleRecordType.BOUNDS);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(new LogPosition(6, 2), store.last());
            assertEquals(6, store.read(1, entry -> true));
        }
    }

    /**
     * Unsynced entries vanish in a power failure and were not rewritten. They must be reported as lost, and not be
     * replaced by older entries.
     */
    @Test
    void truncatedEntriesDoNotReappearInPlaceOfLostEntries() throws IOException {
        useFreshDirectory();
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(1, 9, 1));
            store.truncateSuffix(5);
            store.append(ChronicleTestLogs.entries(5, 7, 2));
        }
        openAndSync();
        truncateAtFirstRecord(ChronicleRecordType.BOUNDS);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(new LogPosition(7, 2), store.last());
            List<LogEntry> read = new ArrayList<>();
            CorruptLogException reported = assertThrows(CorruptLogException.class, () -> store.read(1, read::add));
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(1, 4, 1)), ChronicleTestLogs.described(read));
            assertEquals(5, reported.index());
            assertEquals(7, reported.through());
        }
    }

    private void openAndSync() throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.sync();
        }
    }

    /** Switches to a new log, whose first segment will hold everything that is written before it is closed. */
    private void useFreshDirectory() {
        directory = folder.resolve("another");
    }

    private void truncateAtFirstRecord(ChronicleRecordType kind) throws IOException {
        for (ChronicleSegment segment : ChronicleSegment.list(directory)) {
            try (ChronicleSegmentReader reader = new ChronicleSegmentReader(segment)) {
                for (ChronicleRecordHeader header = reader.next(); header != null; header = reader.next()) {
                    if (header.type() == kind) {
                        new RecordLocation(segment.file(), reader.offset()).truncateHere();
                        return;
                    }
                }
            }
        }
        throw new AssertionError("no " + kind);
    }

    @Test
    void multiRecordEntryIsDroppedIfItsLastPartIsMissing() throws IOException {
        byte[] large = new byte[2 * ChronicleQueueWriter.MAX_PAYLOAD_BYTES + 5];
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(List.of(new LogEntry(10, 1, large)));
        }
        RecordLocation last = ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 10);
        byte[] end = Files.readAllBytes(last.file());
        last.truncateHere();
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(1, 9, 1)), ChronicleTestLogs.read(store));
            store.append(ChronicleTestLogs.entries(10, 10, 2));
        }
        assertTrue(end.length > large.length);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(new LogPosition(10, 2), store.last());
        }
    }

    /** Files and folders that the store did not create are neither deleted nor treated as damage. */
    @Test
    void foreignFilesInTheLogDirectoryAreKept() throws IOException {
        Path own = ChronicleTestLogs.queue(directory, 0).resolve("notes.txt");
        Files.writeString(own, "mine", StandardOpenOption.CREATE);
        Files.createDirectories(directory.resolve("queue-of-mine"));
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.truncatePrefix(9);
            store.sync();
        }
        ChronicleTestLogs.open(directory).close();
        assertTrue(Files.exists(own));
        assertTrue(Files.exists(directory.resolve("queue-of-mine")));
    }
}
