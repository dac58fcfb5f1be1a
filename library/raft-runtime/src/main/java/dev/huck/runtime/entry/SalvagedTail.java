package dev.huck.runtime.entry;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes the tail of a log that was truncated at its first damaged entry: where the log ended, and which entries
 * after the truncation point are intact. The entries themselves are in a file.
 */
public final class SalvagedTail {
    private final LogPosition before;
    private final LogPosition last;
    /** The intact entries, as ranges of one term, keyed by the index of their first entry. */
    private final TreeMap<Long, IntactRange> intactRanges = new TreeMap<>();

    private @Nullable Configuration configuration;

    private record IntactRange(long last, long term) {}

    /**
     * Creates a salvaged tail that has no intact entries yet.
     *
     * @param before the last entry before the cut
     * @param last the log's last entry, intact or not
     */
    public SalvagedTail(LogPosition before, LogPosition last) {
        this.before = before;
        this.last = last;
    }

    /**
     * Adds an intact entry.
     *
     * @param entry comes after all that were added before
     */
    public void add(LogEntry entry) {
        Map.Entry<Long, IntactRange> newest = intactRanges.lastEntry();
        boolean continues =
                newest != null && newest.getValue().last == entry.index() - 1 && newest.getValue().term == entry.term();
        intactRanges.put(continues ? newest.getKey() : entry.index(), new IntactRange(entry.index(), entry.term()));
        if (LogEntryCodec.type(entry.payload()) == LogEntryCodec.CONFIGURATION) {
            configuration = LogEntryCodec.configuration(entry.index(), entry.payload());
        }
    }

    /** @return the last entry before the cut */
    public LogPosition before() {
        return before;
    }

    /** @return the log's last entry, intact or not */
    public LogPosition last() {
        return last;
    }

    /**
     * Whether the log before the damage was more up to date (Raft §5.4.1) than a log that ends at the given position.
     *
     * @param end where the truncated log ends now
     * @return false when the truncated log is at least as up to date as it was before the damage
     */
    public boolean isAheadOf(LogPosition end) {
        return LogEntryCodec.isMoreUpToDate(last, end);
    }

    /** @return how many entries after the cut are damaged or missing */
    public long lostCount() {
        long intact = 0;
        for (Map.Entry<Long, IntactRange> stretch : intactRanges.entrySet()) {
            intact += stretch.getValue().last - stretch.getKey() + 1;
        }
        return last.index() - before.index() - intact;
    }

    /** The newest configuration among the intact entries after the cut; null if there is none. */
    @Nullable
    public Configuration configuration() {
        return configuration;
    }

    /**
     * Returns the index of the next intact entry.
     *
     * @param index any log index
     * @return the index of the first intact entry at or after the given index; one past the log's end if there is none
     */
    public long nextFrom(long index) {
        Long next = has(index) ? Long.valueOf(index) : intactRanges.higherKey(index);
        return next == null ? last.index() + 1 : next;
    }

    public boolean has(long index) {
        return rangeOf(index) != null;
    }

    /**
     * Whether the log contained the given entry before it was damaged.
     *
     * @return true only if that is certain
     */
    public boolean contained(LogPosition position) {
        long index = position.index();
        if (index < before.index() || index > last.index()) {
            return false;
        }
        Map.Entry<Long, IntactRange> lower = intactRanges.floorEntry(index);
        long term = lower == null ? before.term() : lower.getValue().term;
        // Between two entries of one term there are no entries of another term.
        boolean known = index == before.index() || knownFrom(index).term() == term;
        return position.equals(last) || (known && position.term() == term);
    }

    /**
     * Whether the log had a different entry at this position before it was damaged.
     *
     * @return true only if that is certain
     */
    public boolean contradicts(LogPosition position) {
        long index = position.index();
        if (index <= before.index()) {
            return index == before.index() && position.term() != before.term();
        }
        if (index > last.index()) {
            // The position comes after the log's end, yet has an earlier term.
            return LogEntryCodec.isMoreUpToDate(last, position);
        }
        Map.Entry<Long, IntactRange> lower = intactRanges.floorEntry(index);
        long minTerm = lower == null ? before.term() : lower.getValue().term;
        return position.term() < minTerm || position.term() > knownFrom(index).term();
    }

    private @Nullable IntactRange rangeOf(long index) {
        Map.Entry<Long, IntactRange> found = intactRanges.floorEntry(index);
        return found == null || found.getValue().last < index ? null : found.getValue();
    }

    /** Returns the first entry at or after an index whose term is known. */
    public LogPosition knownFrom(long index) {
        IntactRange here = rangeOf(index);
        if (here != null) {
            return new LogPosition(index, here.term);
        }
        Map.Entry<Long, IntactRange> next = intactRanges.higherEntry(index);
        return next == null ? last : new LogPosition(next.getKey(), next.getValue().term);
    }

    /** Marks an entry as damaged, together with the rest of its intact range. */
    public void markDamaged(long index) {
        Map.Entry<Long, IntactRange> found = intactRanges.floorEntry(index);
        if (found != null && found.getValue().last >= index) {
            intactRanges.remove(found.getKey());
            if (found.getKey() < index) {
                intactRanges.put(found.getKey(), new IntactRange(index - 1, found.getValue().term));
            }
        }
    }
}
