package dev.huck.raft.testkit.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The expected contents of a log with damaged entries. */
final class DamagedLogModel {
    /**
     * A store may scan a long damaged range for each read, so reads start only near the ends of a range and at a sample
     * of indexes between them.
     */
    private static final int NEAR = 4;

    private static final int SAMPLE = 50;

    private final LogContents contents;
    private final NavigableSet<Long> damaged = new TreeSet<>();

    /** Starts with an intact log. Pass every later change to {@link #change}. */
    DamagedLogModel(LogContents contents) {
        this.contents = contents;
    }

    LogContents contents() {
        return contents;
    }

    LogEntry entry(long index) {
        return contents.entries().get((int) (index - contents.base().index() - 1));
    }

    void damage(long index) {
        damaged.add(index);
    }

    boolean isDamaged(long index) {
        return damaged.contains(index);
    }

    /** Applies a change. Damage in removed entries is forgotten. */
    void change(LogChange change) {
        if (change instanceof LogChange.TruncateSuffix truncation) {
            damaged.tailSet(truncation.from()).clear();
        } else if (change instanceof LogChange.Reset) {
            damaged.clear();
        }
        change.applyTo(contents);
        damaged.headSet(contents.base().index(), true).clear();
    }

    /**
     * Checks that the log's base and last position are unchanged, all intact entries can be read, and all damage is
     * reported.
     */
    void assertFoundIn(LogStore store) throws IOException {
        assertEquals(contents.base(), store.base(), "base");
        assertEquals(contents.last(), store.last(), "last");
        List<LogEntry> intact = new ArrayList<>();
        long next = contents.base().index() + 1;
        while (next <= contents.last().index()) {
            next = readToNextDamage(store, next, intact);
        }
        LogStoreFixture.assertEntries(
                contents.entries().stream()
                        .filter(entry -> !damaged.contains(entry.index()))
                        .toList(),
                intact);
        for (long index : damaged) {
            if (index % SAMPLE == 0 || end(index) < index + NEAR || !damaged.contains(index - NEAR)) {
                assertReported(store, index);
            }
        }
    }

    /** Reads up to the next damaged range, and returns the index after that range. */
    private long readToNextDamage(LogStore store, long from, List<LogEntry> intact) throws IOException {
        Long expected = damaged.ceiling(from);
        try {
            store.read(from, intact::add);
            assertEquals(null, expected, "a read from " + from + " reports no damage");
            return contents.last().index() + 1;
        } catch (CorruptLogException e) {
            assertEquals(expected, e.index(), () -> "the first damaged entry from " + from + " on: " + e.getMessage());
            assertEquals(end(e.index()), e.through(), () -> "the last damaged entry in a row: " + e.getMessage());
            return e.through() + 1;
        }
    }

    /** Checks that a read that starts in a damaged range returns nothing and reports the end of that range. */
    private void assertReported(LogStore store, long from) throws IOException {
        List<LogEntry> found = new ArrayList<>();
        try {
            store.read(from, found::add);
        } catch (CorruptLogException e) {
            assertTrue(e.index() <= from, () -> "a read from " + from + " reports the damage there: " + e.getMessage());
            assertEquals(end(from), e.through(), () -> "the last damaged entry in a row with " + from);
        }
        LogStoreFixture.assertEntries(List.of(), found);
    }

    private long end(long from) {
        long end = from;
        while (damaged.contains(end + 1)) {
            end++;
        }
        return end;
    }
}
