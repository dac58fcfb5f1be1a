package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogPosition;

/**
 * An immutable view of the log between two changes. A reader keeps using its view while the log changes.
 *
 * @param base the position just before the log's first entry
 * @param last the position of the last entry, or the base if the log is empty
 * @param truncations the truncations, which are the only evidence that certain entry records are obsolete
 * @param runs where the entries are stored; the first run may also cover compacted entries
 */
record ChronicleLogView(
        LogPosition base, LogPosition last, LogTruncationHistory truncations, SameTermEntryRunList runs) {
    static final ChronicleLogView EMPTY = new ChronicleLogView(
            LogPosition.START, LogPosition.START, LogTruncationHistory.NONE, SameTermEntryRunList.NONE);

    // A read scans a run from its first entry, so this limits the number of bytes that a read has to skip.
    private static final int MAX_RUN_BYTES = 64 << 10;

    /**
     * Returns the index and term of an entry in the log, or of the base.
     *
     * @throws CorruptLogException if the entry and its term are lost
     */
    LogPosition position(long index) throws CorruptLogException {
        if (index == base.index()) {
            return base;
        }
        if (index == last.index()) {
            return last;
        }
        SameTermEntryRun run = runs.get(runs.find(index));
        if (run.term() == SameTermEntryRun.UNKNOWN_TERM) {
            throw new CorruptLogException(
                    "entry " + index + " and its term are lost, so the log can't begin or end with it: " + run.damage(),
                    index);
        }
        return new LogPosition(index, run.term());
    }

    /** Returns the index of the last entry of a run. */
    long lastIndexOfRun(int run) {
        return run + 1 < runs.size() ? runs.get(run + 1).firstIndex() - 1 : last.index();
    }

    /**
     * Returns a view with one more entry.
     *
     * @param entry the position of the new entry, directly after the last entry
     * @param segment the segment that contains the entry
     * @param queuePosition the queue position of the entry's first record
     * @param offset the offset of that record in the segment's file
     */
    ChronicleLogView withEntry(LogPosition entry, ChronicleSegment segment, long queuePosition, long offset) {
        boolean continues = false;
        if (runs.size() > 0) {
            SameTermEntryRun newest = runs.get(runs.size() - 1);
            continues = !newest.isLost()
                    && newest.segment() == segment
                    && newest.term() == entry.term()
                    && newest.queuePosition() + (entry.index() - newest.firstIndex()) == queuePosition
                    && offset - newest.offset() < MAX_RUN_BYTES;
        }
        return with(
                entry,
                continues
                        ? runs
                        : runs.append(
                                SameTermEntryRun.of(entry.index(), entry.term(), segment, queuePosition, offset)));
    }

    /** Returns a view with one more entry, which is marked as damaged. */
    ChronicleLogView withDamaged(LogPosition entry, ChronicleSegment segment, long queuePosition, String damage) {
        return with(
                entry,
                runs.append(new SameTermEntryRun(entry.index(), entry.term(), segment, queuePosition, 0, damage)));
    }

    /**
     * Returns a view that is extended by lost entries, up to and including the given entry.
     *
     * @param reason the reason why the entries are lost
     */
    ChronicleLogView withLost(LogPosition entry, String reason) {
        ChronicleLogView before = withLostBefore(entry.index(), entry.term(), reason);
        return before.with(entry, before.runs.append(SameTermEntryRun.lost(entry.index(), entry.term(), reason)));
    }

    /**
     * Returns a view that is extended by lost entries, up to but excluding the given index. The term of the lost
     * entries is known if the entries on both sides have the same term.
     */
    ChronicleLogView withLostBefore(long index, long term, String reason) {
        if (index <= last.index() + 1) {
            return this;
        }
        return with(
                new LogPosition(index - 1, last.term()), // A lower bound for the term; the next entry corrects it.
                runs.append(SameTermEntryRun.lost(
                        last.index() + 1, term == last.term() ? term : SameTermEntryRun.UNKNOWN_TERM, reason)));
    }

    private ChronicleLogView with(LogPosition newLast, SameTermEntryRunList newRuns) {
        return new ChronicleLogView(base, newLast, truncations, newRuns);
    }

    /** Returns a view with one more run, whose last entry has the index {@code end}. */
    ChronicleLogView withRun(SameTermEntryRun run, long end) {
        return with(
                new LogPosition(end, run.term() == SameTermEntryRun.UNKNOWN_TERM ? last.term() : run.term()),
                runs.append(run));
    }

    /** Returns a view without the entries from an index on. The term of the new last entry is left unknown. */
    ChronicleLogView truncatedFrom(long index) {
        if (index > last.index()) {
            return this;
        }
        LogPosition end = new LogPosition(index - 1, 0);
        return index <= base.index() + 1
                ? new ChronicleLogView(end, end, truncations, SameTermEntryRunList.NONE)
                : new ChronicleLogView(base, end, truncations, runs.endingAt(index - 1));
    }

    /** Returns a view with a new count of bounds changes, for changes whose records are lost. */
    ChronicleLogView withBoundsChanges(int changes) {
        return new ChronicleLogView(base, last, new LogTruncationHistory(changes, truncations.truncations()), runs);
    }

    LogBounds bounds() {
        return new LogBounds(base, last, truncations);
    }

    /** Returns the bounds that result from writing a bounds record at this queue position. */
    LogBounds boundsAfterChange(LogPosition newBase, LogPosition newLast, long queuePosition) {
        boolean compaction = newLast.equals(last);
        return new LogBounds(
                newBase,
                newLast,
                truncations.afterBoundsChange(
                        newBase.index(), compaction ? Long.MAX_VALUE : newLast.index() + 1, queuePosition));
    }

    /** Returns a view with narrower bounds. This view must contain all entries between the new bounds. */
    ChronicleLogView withBounds(LogBounds bounds) {
        long from = bounds.base().index();
        long to = bounds.last().index();
        SameTermEntryRunList kept = to <= from
                ? SameTermEntryRunList.NONE
                : runs.beginningAfter(from, last.index()).endingAt(to);
        return new ChronicleLogView(bounds.base(), bounds.last(), bounds.truncations(), kept);
    }
}
