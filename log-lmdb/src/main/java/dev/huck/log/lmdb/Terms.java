package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * Records at which index each term of a log starts, to detect stale entries. After a lost write, an entry that was
 * truncated long ago may reappear, intact and with the right index, but with another term. (Two entries with the same
 * index and term are identical.)
 *
 * @param begins the first entry of each of the latest {@value #MOST} terms; nothing is known about earlier entries
 */
record Terms(List<LogPosition> begins) {
    /** With this many terms, both copies of the bounds record still fit into one page. */
    static final int MOST = 64;

    /** The term history of an empty log. */
    static final Terms NONE = new Terms(List.of());

    /** Returns the term history after appending entries. */
    Terms with(List<LogEntry> entries) {
        long newest = begins.isEmpty() ? -1 : begins.get(begins.size() - 1).term();
        if (entries.get(entries.size() - 1).term() == newest) {
            return this;
        }
        List<LogPosition> more = new ArrayList<>(begins);
        for (LogEntry entry : entries) {
            if (entry.term() != newest) {
                newest = entry.term();
                more.add(new LogPosition(entry.index(), newest));
            }
        }
        return new Terms(List.copyOf(more.subList(Math.max(0, more.size() - MOST), more.size())));
    }

    /** Returns the term history after removing the entries from an index on. */
    Terms before(long from) {
        return new Terms(begins.stream().filter(begin -> begin.index() < from).toList());
    }

    /** Whether the history reaches back to the entry at an index. */
    boolean isKnown(long index) {
        return !begins.isEmpty() && begins.get(0).index() <= index;
    }

    /** Whether the entry at an index may have this term. Any term is permitted for entries that precede the history. */
    boolean allow(long index, long term) {
        for (int i = begins.size() - 1; i >= 0; i--) {
            if (begins.get(i).index() <= index) {
                return begins.get(i).term() == term;
            }
        }
        return true;
    }
}
