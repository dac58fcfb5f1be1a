package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The expected or actual contents of a log, as a value. Two instances are equal if their bases and all their entries
 * are equal.
 */
final class LogContents {
    private LogPosition base = LogPosition.START;
    private final List<LogEntry> entries = new ArrayList<>();

    LogContents() {}

    LogContents(LogContents other) {
        base = other.base;
        entries.addAll(other.entries);
    }

    /** Reads a whole store and checks that its positions match its entries. */
    static LogContents of(LogStore store) throws IOException {
        LogContents contents = new LogContents();
        contents.base = store.base();
        long count = store.read(store.base().index() + 1, contents.entries::add);
        if (count != contents.entries.size()) {
            throw new AssertionError(
                    "read() returned " + count + " but passed on " + contents.entries.size() + " entries");
        }
        if (!contents.last().equals(store.last())) {
            throw new AssertionError("the last entry read is " + contents.last() + ", but last() is " + store.last());
        }
        return contents;
    }

    LogPosition base() {
        return base;
    }

    LogPosition last() {
        if (entries.isEmpty()) {
            return base;
        }
        LogEntry newest = entries.get(entries.size() - 1);
        return new LogPosition(newest.index(), newest.term());
    }

    List<LogEntry> entries() {
        return entries;
    }

    void append(List<LogEntry> more) {
        entries.addAll(more);
    }

    void truncateSuffix(long from) {
        if (from <= last().index()) {
            entries.subList((int) (from - base.index() - 1), entries.size()).clear();
        }
    }

    void truncatePrefix(long through) {
        if (through > base.index()) {
            int count = (int) (through - base.index());
            base = new LogPosition(through, entries.get(count - 1).term());
            entries.subList(0, count).clear();
        }
    }

    void reset(LogPosition newBase) {
        base = newBase;
        entries.clear();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LogContents that && base.equals(that.base) && differsAt(that) < 0;
    }

    @Override
    public int hashCode() {
        return base.hashCode() * 31 + entries.size();
    }

    /** A summary for failure messages: both ends and a checksum of the payloads. */
    @Override
    public String toString() {
        CRC32C crc = new CRC32C();
        entries.forEach(entry -> crc.update(entry.payload()));
        return "base " + base + ", " + entries.size() + " entries, last " + last() + ", payloads "
                + Long.toHexString(crc.getValue());
    }

    /** List index of the first entry that differs; -1 if there is none. */
    private int differsAt(LogContents other) {
        int common = Math.min(entries.size(), other.entries.size());
        for (int i = 0; i < common; i++) {
            if (!same(entries.get(i), other.entries.get(i))) {
                return i;
            }
        }
        return entries.size() == other.entries.size() ? -1 : common;
    }

    static boolean same(LogEntry one, LogEntry other) {
        return one.index() == other.index()
                && one.term() == other.term()
                && Arrays.equals(one.payload(), other.payload());
    }
}
