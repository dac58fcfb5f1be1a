package dev.huck.runtime.backup;

import dev.huck.raft.api.spi.LogEntry;
import java.io.IOException;
import java.util.List;

/**
 * Ends the reading of a segment at an entry that the cluster has lost and replaced, which a power failure can cause
 * below durability {@code high}. Terms never fall within one history, so an entry is lost if a segment begins at or
 * before it with a higher term.
 */
final class LostEntryFilter implements ArchiveSegment.EntryVisitor {
    private final List<ArchiveSegment> segments;
    private final ArchiveSegment.EntryVisitor visitor;
    private int begunSegments;
    private long minTerm;
    private long next;
    private boolean isStopped;

    /** Creates a filter for the entries from an index on; the segments are sorted by their first index. */
    LostEntryFilter(List<ArchiveSegment> segments, long from, ArchiveSegment.EntryVisitor visitor) {
        this.segments = segments;
        this.next = from;
        this.visitor = visitor;
    }

    @Override
    public boolean visit(LogEntry entry) throws IOException {
        while (begunSegments < segments.size() && segments.get(begunSegments).first() <= entry.index()) {
            minTerm = Math.max(minTerm, segments.get(begunSegments++).firstTerm());
        }
        if (entry.term() < minTerm) {
            return false;
        }
        next = entry.index() + 1;
        isStopped = !visitor.visit(entry);
        return !isStopped;
    }

    /** Returns the index after the last entry that was passed on. */
    long next() {
        return next;
    }

    /** Whether the visitor wants no further entry. */
    boolean isStopped() {
        return isStopped;
    }
}
