package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.log.chronicle.ChronicleTestLogs.RecordLocation;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages the record of a truncation, compaction or reset. The removed entries must not reappear, and the remaining
 * entries must survive.
 */
@Tag("ci")
class ChronicleLostBoundsRecordTest {
    @TempDir
    private Path folder;

    private Path directory;

    /** Writes entries 1 to 100, truncates from 51 on, and writes new entries up to 80, all in one segment. */
    @BeforeEach
    void writeTruncatedLog() throws IOException {
        writeTruncatedLogIn("log");
    }

    private void writeTruncatedLogIn(String name) throws IOException {
        directory = folder.resolve(name);
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(1, 100, 1));
            store.truncateSuffix(51);
            store.append(ChronicleTestLogs.entries(51, 79, 2));
            store.sync();
            // This record shows that the earlier entries were synced.
            store.append(ChronicleTestLogs.entries(80, 80, 2));
            store.sync();
        }
    }

    private void appendInNewSegment() throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(81, 90, 2));
            store.sync();
        }
    }

    @Test
    void lostTruncationIsRecoveredFromTheNextSegment() throws IOException {
        appendInNewSegment();
        damage(ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 50));
        assertLogContent(List.of(), 50, 90);
    }

    @Test
    void lostTruncationIsRecoveredFromTheSyncMarker() throws IOException {
        damage(ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 50));
        assertLogContent(List.of(), 50, 80);
    }

    /** The truncated entries would fill the gap seamlessly, so they must be recognised as obsolete. */
    @Test
    void truncatedEntriesDoNotReappearWhenTheirReplacementsAreLost() throws IOException {
        appendInNewSegment();
        wipe(
                ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 50),
                ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 71));
        assertLogContent(List.of(51L, 70L), 50, 90);
        writeTruncatedLogIn("at the end");
        wipe(ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 50), null);
        assertLogContent(List.of(51L, 80L), 50, 80);
    }

    /** Truncated entries must not reappear even if a later truncation removed fewer entries. */
    @Test
    void lostTruncationStillAppliesAfterALaterShorterTruncation() throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.append(ChronicleTestLogs.entries(81, 90, 2));
            store.truncateSuffix(31);
            store.append(ChronicleTestLogs.entries(31, 95, 3));
            store.truncateSuffix(91);
            store.append(ChronicleTestLogs.entries(91, 92, 4));
            store.sync();
        }
        RecordLocation further = ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 30);
        damage(further);
        for (boolean all : new boolean[] {false, true}) {
            if (all) {
                wipe(further, ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 92));
            }
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(new LogPosition(92, 4), store.last());
                List<LogEntry> expected = new ArrayList<>(ChronicleTestLogs.entries(1, 30, 1));
                if (all) {
                    expected.addAll(ChronicleTestLogs.entries(92, 92, 4));
                } else {
                    expected.addAll(ChronicleTestLogs.entries(31, 90, 3));
                    expected.addAll(ChronicleTestLogs.entries(91, 92, 4));
                }
                assertEquals(ChronicleTestLogs.described(expected), ChronicleTestLogs.readSkippingDamage(store));
            }
        }
    }

    @Test
    void openFailsIfNoRecordTellsWhatALostTruncationRemoved() throws IOException {
        RecordLocation truncation = ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 50);
        damage(truncation);
        Files.write(directory.resolve(ChronicleSyncMarker.FILE), new byte[9]);
        assertLogContent(List.of(), 50, 80);
        writeTruncatedLogIn("again");
        truncation = ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 50);
        damage(truncation);
        // This record was written when the log was closed.
        damage(ChronicleTestLogs.find(directory, ChronicleRecordType.SEGMENT, 80));
        Files.write(directory.resolve(ChronicleSyncMarker.FILE), new byte[9]);
        assertThrows(CorruptLogException.class, () -> ChronicleTestLogs.open(directory));
        wipe(truncation, ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 71));
        assertThrows(CorruptLogException.class, () -> ChronicleTestLogs.open(directory));
    }

    /** After a reboot the sync marker may be outdated, so it can't prove which entry was the last. */
    @Test
    void openFailsAfterRebootIfNoRecordTellsWhichEntryWasTheLast() throws IOException {
        String before = System.getProperty("huck.boot.id");
        try {
            System.setProperty("huck.boot.id", "another");
            damage(ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, 80));
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(new LogPosition(80, 2), store.last(), "known from the record written at close");
            }
            damage(ChronicleTestLogs.find(directory, ChronicleRecordType.SEGMENT, 80));
            CorruptLogException refused =
                    assertThrows(CorruptLogException.class, () -> ChronicleTestLogs.open(directory));
            assertEquals(80, refused.index());
        } finally {
            if (before == null) {
                System.clearProperty("huck.boot.id");
            } else {
                System.setProperty("huck.boot.id", before);
            }
        }
        assertLogContent(List.of(80L, 80L), 50, 80);
    }

    @Test
    void lostCompactionIsRecoveredFromLaterRecords() throws IOException {
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            store.truncatePrefix(60);
            store.append(ChronicleTestLogs.entries(81, 85, 2));
            store.sync();
        }
        damage(ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, 80));
        try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
            assertEquals(new LogPosition(60, 2), store.base());
            assertEquals(
                    ChronicleTestLogs.described(ChronicleTestLogs.entries(61, 85, 2)), ChronicleTestLogs.read(store));
        }
    }

    @Test
    void lostResetIsRecoveredFromLaterRecords() throws IOException {
        for (long base : new long[] {20, 60, 79, 80, 81, 500}) {
            writeTruncatedLogIn("at " + base);
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                store.reset(new LogPosition(base, 5));
                store.append(ChronicleTestLogs.entries(base + 1, base + 30, 5));
                store.sync();
            }
            RecordLocation reset = ChronicleTestLogs.find(directory, ChronicleRecordType.BOUNDS, base);
            damage(reset);
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(new LogPosition(base, 5), store.base());
                assertEquals(
                        ChronicleTestLogs.described(ChronicleTestLogs.entries(base + 1, base + 30, 5)),
                        ChronicleTestLogs.read(store));
            }
            wipe(reset, ChronicleTestLogs.find(directory, ChronicleRecordType.ENTRY, base + 11));
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(new LogPosition(base, 5), store.base());
                assertEquals(
                        ChronicleTestLogs.described(ChronicleTestLogs.entries(base + 11, base + 30, 5)),
                        ChronicleTestLogs.readSkippingDamage(store));
            }
        }
    }

    /** Damages a record's header, so that the whole record is unreadable. */
    private static void damage(RecordLocation record) throws IOException {
        record.flip(Integer.BYTES + 9);
    }

    /** Overwrites the file with zeros from one record up to another record, or up to the end if {@code to} is null. */
    private static void wipe(RecordLocation from, RecordLocation to) throws IOException {
        long end = to == null ? Files.size(from.file()) : to.offset();
        from.write(0, new byte[(int) (end - from.offset())]);
    }

    /** Asserts that the log holds entries of term 1 and then of term 2, except for the range of lost entries. */
    private void assertLogContent(List<Long> lost, long lastOfTermOne, long last) throws IOException {
        List<LogEntry> expected = new ArrayList<>(ChronicleTestLogs.entries(1, lastOfTermOne, 1));
        expected.addAll(ChronicleTestLogs.entries(lastOfTermOne + 1, last, 2));
        if (!lost.isEmpty()) {
            expected.removeIf(entry -> entry.index() >= lost.get(0) && entry.index() <= lost.get(1));
        }
        for (int i = 0; i < 2; i++) {
            try (ChronicleLogStore store = ChronicleTestLogs.open(directory)) {
                assertEquals(LogPosition.START, store.base());
                assertEquals(new LogPosition(last, 2), store.last());
                assertEquals(ChronicleTestLogs.described(expected), ChronicleTestLogs.readSkippingDamage(store));
                store.sync();
            }
        }
    }
}
