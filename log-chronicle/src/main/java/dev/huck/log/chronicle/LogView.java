package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogPosition;

/**
 * An immutable view of the log between two changes. A reader keeps using its view while the log changes.
 *
 * @param base the position just before the log's first entry
 * @param last the position of the last entry, or the base if the log is empty
 * @param cuts the truncations, which are the only evidence that certain entry records are obsolete
 * @param runs where the entries are stored; the first run may also cover compacted entries
 */
record LogView(LogPosition base, LogPosition last, Cuts cuts, Runs runs) {
    static final LogView EMPTY = new LogView(LogPosition.START, LogPosition.START, Cuts.NONE, Runs.NONE);

    // A read scans a run from its first entry, so this limits the number of bytes that a read has to skip.
    private static final int RUN_BYTES = 64 << 10;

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
        Run run = runs.get(runs.find(index));
        if (run.term() == Run.UNKNOWN) {
            throw new CorruptLogException(
                    "entry " + index + " and its term are lost, so the log can't begin or end with it: " + run.damage(),
                    index);
        }
        return new LogPosition(index, run.term());
    }

    /** Returns the index of the last entry of a run. */
    long end(int run) {
        return run + 1 < runs.size() ? runs.get(run + 1).first() - 1 : last.index();
    }

    /**
     * Returns a view with one more entry.
     *
     * @param entry the position of the new entry, directly after the last entry
     * @param segment the segment that contains the entry
     * @param place the queue position of the entry's first record
     * @param offset the offset of that record in the segment's file
     */
    LogView withEntry(LogPosition entry, Segment segment, long place, long offset) {
        boolean continues = false;
        if (runs.size() > 0) {
            Run newest = runs.get(runs.size() - 1);
            continues = !newest.isLost()
                    && newest.segment() == segment
                    && newest.term() == entry.term()
                    && newest.place() + (entry.index() - newest.first()) == place
                    && offset - newest.offset() < RUN_BYTES;
        }
        return with(entry, continues ? runs : runs.plus(Run.of(entry.index(), entry.term(), segment, place, offset)));
    }

    /** Returns a view with one more entry, which is marked as damaged. */
    LogView withDamaged(LogPosition entry, Segment segment, long place, String damage) {
        return with(entry, runs.plus(new Run(entry.index(), entry.term(), segment, place, 0, damage)));
    }

    /**
     * Returns a view that is extended by lost entries, up to and including the given entry.
     *
     * @param why the reason why the entries are lost
     */
    LogView withLost(LogPosition entry, String why) {
        LogView before = withLostBefore(entry.index(), entry.term(), why);
        return before.with(entry, before.runs.plus(Run.lost(entry.index(), entry.term(), why)));
    }

    /**
     * Returns a view that is extended by lost entries, up to but excluding the given index. The term of the lost
     * entries is known if the entries on both sides have the same term.
     */
    LogView withLostBefore(long index, long term, String why) {
        if (index <= last.index() + 1) {
            return this;
        }
        return with(
                new LogPosition(index - 1, last.term()), // A lower bound for the term; the next entry corrects it.
                runs.plus(Run.lost(last.index() + 1, term == last.term() ? term : Run.UNKNOWN, why)));
    }

    private LogView with(LogPosition newLast, Runs newRuns) {
        return new LogView(base, newLast, cuts, newRuns);
    }

    /** Returns a view with one more run, whose last entry has the index {@code end}. */
    LogView withRun(Run run, long end) {
        return with(new LogPosition(end, run.term() == Run.UNKNOWN ? last.term() : run.term()), runs.plus(run));
    }

    /** Returns a view without the entries from an index on. The term of the new last entry is left unknown. */
    LogView before(long index) {
        if (index > last.index()) {
            return this;
        }
        LogPosition end = new LogPosition(index - 1, 0);
        return index <= base.index() + 1
                ? new LogView(end, end, cuts, Runs.NONE)
                : new LogView(base, end, cuts, runs.endingAt(index - 1));
    }

    /** Returns a view with a new count of bounds changes, for changes whose records are lost. */
    LogView withChanges(int changes) {
        return new LogView(base, last, new Cuts(changes, cuts.cuts()), runs);
    }

    Ends ends() {
        return new Ends(base, last, cuts);
    }

    /** Returns the bounds that result from writing a bounds record at this queue position. */
    Ends moved(LogPosition newBase, LogPosition newLast, long place) {
        boolean compaction = newLast.equals(last);
        return new Ends(
                newBase,
                newLast,
                cuts.moved(newBase.index(), compaction ? Long.MAX_VALUE : newLast.index() + 1, place));
    }

    /** Returns a view with narrower bounds. This view must contain all entries between the new bounds. */
    LogView withEnds(Ends ends) {
        long from = ends.base().index();
        long to = ends.last().index();
        Runs kept =
                to <= from ? Runs.NONE : runs.beginningAfter(from, last.index()).endingAt(to);
        return new LogView(ends.base(), ends.last(), ends.cuts(), kept);
    }
}
