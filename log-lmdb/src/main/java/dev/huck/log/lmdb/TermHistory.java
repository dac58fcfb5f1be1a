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
 * @param termStarts the first entry of each of the latest {@value #MAX_TERMS} terms; nothing is known about earlier entries
 */
record TermHistory(List<LogPosition> termStarts) {
    /** With this many terms, both copies of the bounds record still fit into one page. */
    static final int MAX_TERMS = 64;

    /** The term history of an empty log. */
    static final TermHistory NONE = new TermHistory(List.of());

    /** Returns the term history after appending entries. */
    TermHistory with(List<LogEntry> entries) {
        long newest = termStarts.isEmpty()
                ? -1
                : termStarts.get(termStarts.size() - 1).term();
        if (entries.get(entries.size() - 1).term() == newest) {
            return this;
        }
        List<LogPosition> more = new ArrayList<>(termStarts);
        for (LogEntry entry : entries) {
            if (entry.term() != newest) {
                newest = entry.term();
                more.add(new LogPosition(entry.index(), newest));
            }
        }
        return new TermHistory(List.copyOf(more.subList(Math.max(0, more.size() - MAX_TERMS), more.size())));
    }

    /** Returns the term history after removing the entries from an index on. */
    TermHistory truncatedFrom(long from) {
        return new TermHistory(
                termStarts.stream().filter(begin -> begin.index() < from).toList());
    }

    /** Whether the history reaches back to the entry at an index. */
    boolean isKnown(long index) {
        return !termStarts.isEmpty() && termStarts.get(0).index() <= index;
    }

    /** Whether the entry at an index may have this term. Any term is permitted for entries that precede the history. */
    boolean permits(long index, long term) {
        for (int i = termStarts.size() - 1; i >= 0; i--) {
            if (termStarts.get(i).index() <= index) {
                return termStarts.get(i).term() == term;
            }
        }
        return true;
    }
}
