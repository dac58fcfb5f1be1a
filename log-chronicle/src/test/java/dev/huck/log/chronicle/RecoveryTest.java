package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.log.chronicle.Logs.Found;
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
class RecoveryTest {
    @TempDir
    private Path folder;

    private Path directory;

    @BeforeEach
    void writeALog() throws IOException {
        directory = folder.resolve("log");
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(1, 9, 1));
            store.sync();
        }
    }

    /**
     * Simulates a process killed while Chronicle creates a segment. Chronicle itself would wait for the dead process to
     * finish the segment.
     */
    @Test
    @Timeout(60)
    void aHalfMadeSegmentIsRemoved() throws IOException {
        byte[][] left = {{}, new byte[100_000], {0, 0, 0, (byte) 0x80}, {40, 0, 0, (byte) 0xC0, 1, 2, 3}};
        for (byte[] content : left) {
            Path queue = Segment.queue(directory, 77, 0);
            Path file = Segment.file(queue, 77);
            Files.createDirectories(queue);
            Files.write(file, content);
            try (ChronicleLogStore store = Logs.open(directory)) {
                assertEquals(Logs.described(Logs.entries(1, 9, 1)), Logs.read(store));
                store.sync();
                assertFalse(Files.exists(file));
                assertFalse(Files.exists(queue));
            }
            Segment.list(directory).stream()
                    .filter(segment -> segment.number() > 0)
                    .forEach(this::delete);
            Files.delete(directory.resolve(SyncedMark.FILE));
        }
    }

    private void delete(Segment segment) {
        try {
            segment.delete(Disk.REAL);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Simulates a process with the same PID that was killed while it held Chronicle's lock. */
    @Test
    @Timeout(60)
    void whatChronicleLeavesBesideSegmentsIsNeverUsedAgain() throws IOException {
        Path queue = Segment.queue(directory, 1, 0);
        Files.createDirectories(queue);
        Files.write(queue.resolve("metadata.cq4t"), new byte[131_072]);
        Files.write(Logs.queue(directory, 0).resolve("metadata.cq4t"), new byte[131_072]);
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(10, 12, 1));
            assertFalse(Files.exists(queue));
        }
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(12, store.last().index());
        }
    }

    @Test
    void aLogThatIsOpenedOverAndOverDoesNotGrow() throws IOException {
        for (int i = 0; i < 10; i++) {
            openAndSync();
            Logs.open(directory).close();
        }
        assertEquals(2, Logs.files(directory).size());
        try (Stream<Path> queues = Files.list(directory)) {
            assertEquals(5, queues.count(), "the lock, the mark and three queues, of which the newest is empty");
        }
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(Logs.described(Logs.entries(1, 9, 1)), Logs.read(store));
        }
    }

    @Test
    void aSegmentThatWasLeftTakesNoMoreSpaceThanItNeeds() throws IOException {
        openAndSync();
        long end = Logs.find(directory, Kind.ENTRY, 9).offset();
        assertTrue(Files.size(Logs.files(directory).get(0)) < end + 200);
    }

    /**
     * A truncation was written but its sync failed. After reopening, the store writes the bounds again and syncs them.
     */
    @Test
    void aTruncationThatAPowerCutTakesIsStillThereOnceTheLogWasOpenedAgain() throws IOException {
        writeAnother();
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(1, 9, 1));
            store.truncateSuffix(5);
        }
        openAndSync();
        Logs.find(directory, Kind.BOUNDS, 4).cut();
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(Logs.described(Logs.entries(1, 4, 1)), Logs.read(store));
        }
    }

    @Test
    void aResetThatAPowerCutTakesIsStillThereOnceTheLogWasOpenedAgain() throws IOException {
        writeAnother();
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(1, 9, 1));
            store.reset(new LogPosition(5, 2));
        }
        Found reset = Logs.find(directory, Kind.BOUNDS, 5);
        Path file = reset.file();
        byte[] old = Arrays.copyOf(Files.readAllBytes(file), (int) reset.offset());
        openAndSync();
        // The power failure also undoes the deletion of the old segment.
        assertFalse(Files.exists(file));
        Files.createDirectories(Segment.queueOf(new Segment(0, file)));
        Files.write(file, old);
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(new LogPosition(5, 2), store.base());
            assertEquals(new LogPosition(5, 2), store.last());
        }
    }

    /**
     * Entries that a failed sync left only in the page cache vanish in a power failure. In this test they were
     * rewritten before that.
     */
    @Test
    void entriesThatAPowerCutTakesMayHaveBeenWrittenAnewBefore() throws IOException {
        writeAnother();
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(1, 9, 1));
            store.truncateSuffix(5);
            store.append(Logs.entries(5, 7, 2));
        }
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.truncateSuffix(5);
            store.append(Logs.entries(5, 6, 2));
            store.sync();
        }
        cutAtTheFirst(Kind.BOUNDS);
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(new LogPosition(6, 2), store.last());
            assertEquals(6, store.read(1, entry -> true));
        }
    }

    /**
     * Unsynced entries vanish in a power failure and were not rewritten. They must be reported as lost, and not be
     * replaced by older entries.
     */
    @Test
    void olderEntriesDoNotComeBackInThePlaceOfLostOnes() throws IOException {
        writeAnother();
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(1, 9, 1));
            store.truncateSuffix(5);
            store.append(Logs.entries(5, 7, 2));
        }
        openAndSync();
        cutAtTheFirst(Kind.BOUNDS);
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(new LogPosition(7, 2), store.last());
            List<LogEntry> read = new ArrayList<>();
            CorruptLogException reported = assertThrows(CorruptLogException.class, () -> store.read(1, read::add));
            assertEquals(Logs.described(Logs.entries(1, 4, 1)), Logs.described(read));
            assertEquals(5, reported.index());
            assertEquals(7, reported.through());
        }
    }

    private void openAndSync() throws IOException {
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.sync();
        }
    }

    /** Switches to a new log, whose first segment will hold everything that is written before it is closed. */
    private void writeAnother() {
        directory = folder.resolve("another");
    }

    private void cutAtTheFirst(Kind kind) throws IOException {
        for (Segment segment : Segment.list(directory)) {
            try (SegmentReader reader = new SegmentReader(segment)) {
                for (RecordHeader header = reader.next(); header != null; header = reader.next()) {
                    if (header.kind() == kind) {
                        new Found(segment.file(), reader.offset()).cut();
                        return;
                    }
                }
            }
        }
        throw new AssertionError("no " + kind);
    }

    @Test
    void anEntryInPartsIsThereWhenItsLastPartIs() throws IOException {
        byte[] large = new byte[2 * QueueWriter.MAX_PAYLOAD + 5];
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(List.of(new LogEntry(10, 1, large)));
        }
        Found last = Logs.find(directory, Kind.ENTRY, 10);
        byte[] end = Files.readAllBytes(last.file());
        last.cut();
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(Logs.described(Logs.entries(1, 9, 1)), Logs.read(store));
            store.append(Logs.entries(10, 10, 2));
        }
        assertTrue(end.length > large.length);
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(new LogPosition(10, 2), store.last());
        }
    }

    /** Files and folders that the store did not create are neither deleted nor treated as damage. */
    @Test
    void filesOfOthersAreLeftAlone() throws IOException {
        Path own = Logs.queue(directory, 0).resolve("notes.txt");
        Files.writeString(own, "mine", StandardOpenOption.CREATE);
        Files.createDirectories(directory.resolve("queue-of-mine"));
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.truncatePrefix(9);
            store.sync();
        }
        Logs.open(directory).close();
        assertTrue(Files.exists(own));
        assertTrue(Files.exists(directory.resolve("queue-of-mine")));
    }
}
