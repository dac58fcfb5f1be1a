package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.log.chronicle.Logs.Found;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages the record of a truncation, compaction or reset. The removed entries must not reappear, and the remaining
 * entries must survive.
 */
class LostEndsTest {
    @TempDir
    private Path folder;

    private Path directory;

    /** Writes entries 1 to 100, truncates from 51 on, and writes new entries up to 80, all in one segment. */
    @BeforeEach
    void truncate() throws IOException {
        truncateIn("log");
    }

    private void truncateIn(String name) throws IOException {
        directory = folder.resolve(name);
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(1, 100, 1));
            store.truncateSuffix(51);
            store.append(Logs.entries(51, 79, 2));
            store.sync();
            store.append(Logs.entries(80, 80, 2)); // This record shows that the earlier entries were synced.
            store.sync();
        }
    }

    private void goOn() throws IOException {
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(81, 90, 2));
            store.sync();
        }
    }

    @Test
    void aLostTruncationIsKnownFromTheNextSegment() throws IOException {
        goOn();
        damage(Logs.find(directory, Kind.BOUNDS, 50));
        assertHolds(List.of(), 50, 90);
    }

    @Test
    void aLostTruncationIsKnownFromTheMark() throws IOException {
        damage(Logs.find(directory, Kind.BOUNDS, 50));
        assertHolds(List.of(), 50, 80);
    }

    /** The truncated entries would fill the gap seamlessly, so they must be recognised as obsolete. */
    @Test
    void whatATruncationDroppedDoesNotComeBackWithTheEntriesThatAreLostBehindIt() throws IOException {
        goOn();
        wipe(Logs.find(directory, Kind.BOUNDS, 50), Logs.find(directory, Kind.ENTRY, 71));
        assertHolds(List.of(51L, 70L), 50, 90);
        truncateIn("at the end");
        wipe(Logs.find(directory, Kind.BOUNDS, 50), null);
        assertHolds(List.of(51L, 80L), 50, 80);
    }

    /** Truncated entries must not reappear even if a later truncation removed fewer entries. */
    @Test
    void ofTwoLostTruncationsTheFurtherOneCounts() throws IOException {
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.append(Logs.entries(81, 90, 2));
            store.truncateSuffix(31);
            store.append(Logs.entries(31, 95, 3));
            store.truncateSuffix(91);
            store.append(Logs.entries(91, 92, 4));
            store.sync();
        }
        Found further = Logs.find(directory, Kind.BOUNDS, 30);
        damage(further);
        for (boolean all : new boolean[] {false, true}) {
            if (all) {
                wipe(further, Logs.find(directory, Kind.ENTRY, 92));
            }
            try (ChronicleLogStore store = Logs.open(directory)) {
                assertEquals(new LogPosition(92, 4), store.last());
                List<LogEntry> expected = new ArrayList<>(Logs.entries(1, 30, 1));
                if (all) {
                    expected.addAll(Logs.entries(92, 92, 4));
                } else {
                    expected.addAll(Logs.entries(31, 90, 3));
                    expected.addAll(Logs.entries(91, 92, 4));
                }
                assertEquals(Logs.described(expected), Logs.readAround(store));
            }
        }
    }

    @Test
    void whereNothingTellsWhatALostTruncationDroppedTheLogIsNotOpened() throws IOException {
        Found truncation = Logs.find(directory, Kind.BOUNDS, 50);
        damage(truncation);
        Files.write(directory.resolve(SyncedMark.FILE), new byte[9]);
        assertHolds(List.of(), 50, 80);
        truncateIn("again");
        truncation = Logs.find(directory, Kind.BOUNDS, 50);
        damage(truncation);
        damage(Logs.find(directory, Kind.SEGMENT, 80)); // This record was written when the log was closed.
        Files.write(directory.resolve(SyncedMark.FILE), new byte[9]);
        assertThrows(CorruptLogException.class, () -> Logs.open(directory));
        wipe(truncation, Logs.find(directory, Kind.ENTRY, 71));
        assertThrows(CorruptLogException.class, () -> Logs.open(directory));
    }

    /** After a reboot the sync marker may be outdated, so it can't prove which entry was the last. */
    @Test
    void whereNothingTellsWhatTheLastEntryWasTheLogIsNotOpened() throws IOException {
        String before = System.getProperty("huck.boot.id");
        try {
            System.setProperty("huck.boot.id", "another");
            damage(Logs.find(directory, Kind.ENTRY, 80));
            try (ChronicleLogStore store = Logs.open(directory)) {
                assertEquals(new LogPosition(80, 2), store.last(), "known from the record written at close");
            }
            damage(Logs.find(directory, Kind.SEGMENT, 80));
            CorruptLogException refused = assertThrows(CorruptLogException.class, () -> Logs.open(directory));
            assertEquals(80, refused.index());
        } finally {
            if (before == null) {
                System.clearProperty("huck.boot.id");
            } else {
                System.setProperty("huck.boot.id", before);
            }
        }
        assertHolds(List.of(80L, 80L), 50, 80);
    }

    @Test
    void aLostCompactionIsKnownAllTheSame() throws IOException {
        try (ChronicleLogStore store = Logs.open(directory)) {
            store.truncatePrefix(60);
            store.append(Logs.entries(81, 85, 2));
            store.sync();
        }
        damage(Logs.find(directory, Kind.BOUNDS, 80));
        try (ChronicleLogStore store = Logs.open(directory)) {
            assertEquals(new LogPosition(60, 2), store.base());
            assertEquals(Logs.described(Logs.entries(61, 85, 2)), Logs.read(store));
        }
    }

    @Test
    void aLostResetIsKnownAllTheSame() throws IOException {
        for (long base : new long[] {20, 60, 79, 80, 81, 500}) {
            truncateIn("at " + base);
            try (ChronicleLogStore store = Logs.open(directory)) {
                store.reset(new LogPosition(base, 5));
                store.append(Logs.entries(base + 1, base + 30, 5));
                store.sync();
            }
            Found reset = Logs.find(directory, Kind.BOUNDS, base);
            damage(reset);
            try (ChronicleLogStore store = Logs.open(directory)) {
                assertEquals(new LogPosition(base, 5), store.base());
                assertEquals(Logs.described(Logs.entries(base + 1, base + 30, 5)), Logs.read(store));
            }
            wipe(reset, Logs.find(directory, Kind.ENTRY, base + 11));
            try (ChronicleLogStore store = Logs.open(directory)) {
                assertEquals(new LogPosition(base, 5), store.base());
                assertEquals(Logs.described(Logs.entries(base + 11, base + 30, 5)), Logs.readAround(store));
            }
        }
    }

    /** Damages a record's header, so that the whole record is unreadable. */
    private static void damage(Found record) throws IOException {
        record.flip(Integer.BYTES + 9);
    }

    /** Overwrites the file with zeros from one record up to another record, or up to the end if {@code to} is null. */
    private static void wipe(Found from, Found to) throws IOException {
        long end = to == null ? Files.size(from.file()) : to.offset();
        from.write(0, new byte[(int) (end - from.offset())]);
    }

    /** Asserts that the log holds entries of term 1 and then of term 2, except for the range of lost entries. */
    private void assertHolds(List<Long> lost, long ofTermOne, long last) throws IOException {
        List<LogEntry> expected = new ArrayList<>(Logs.entries(1, ofTermOne, 1));
        expected.addAll(Logs.entries(ofTermOne + 1, last, 2));
        if (!lost.isEmpty()) {
            expected.removeIf(entry -> entry.index() >= lost.get(0) && entry.index() <= lost.get(1));
        }
        for (int i = 0; i < 2; i++) {
            try (ChronicleLogStore store = Logs.open(directory)) {
                assertEquals(LogPosition.START, store.base());
                assertEquals(new LogPosition(last, 2), store.last());
                assertEquals(Logs.described(expected), Logs.readAround(store));
                store.sync();
            }
        }
    }
}
