package dev.huck.runtime.entry;

import dev.huck.raft.api.spi.LogPosition;
import java.util.List;
import java.util.stream.Stream;

/**
 * The terms of the newest committed entries. Two logs with the same term at an index are equal up to there (Raft §5.3), so the
 * terms show whether a node has committed an entry, even if the node has compacted that entry.
 *
 * @param ends the last committed entry of each term that has one, oldest first. Nothing is known of the entries before the first
 */
public record CommittedTerms(List<LogPosition> ends) {
    public static final CommittedTerms UNKNOWN = new CommittedTerms(List.of());

    /** The number of terms that are remembered. */
    public static final int MAX_TERMS = 64;

    /** The first version of the peer protocol in which the chunks of a snapshot carry their sender's terms. */
    public static final int MIN_PROTOCOL = 7;

    public CommittedTerms {
        ends = List.copyOf(ends.subList(Math.max(0, ends.size() - MAX_TERMS), ends.size()));
    }

    /** Returns the terms up to a committed entry, which belongs to one of these terms or to the term after them. */
    public CommittedTerms endingAt(LogPosition last) {
        return new CommittedTerms(Stream.concat(ends.stream().filter(end -> end.term() < last.term()), Stream.of(last))
                .toList());
    }

    /** Whether these terms prove that another entry was committed in the place of the given entry. */
    public boolean contradicts(LogPosition entry) {
        long previousEnd = Long.MAX_VALUE;
        for (LogPosition end : ends) {
            if (end.index() >= entry.index()) {
                boolean isTermKnown = previousEnd < entry.index() || end.index() == entry.index();
                return isTermKnown ? end.term() != entry.term() : end.term() < entry.term();
            }
            if (end.term() > entry.term()) {
                return true;
            }
            previousEnd = end.index();
        }
        return false;
    }
}
