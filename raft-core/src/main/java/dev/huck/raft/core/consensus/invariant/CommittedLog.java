package dev.huck.raft.core.consensus.invariant;

import dev.huck.raft.api.spi.LogPosition;
import java.util.Arrays;

/**
 * The terms of the committed entries, in order. Consecutive entries of one term that were committed in the same term
 * are stored as one run, so the memory use depends on the number of leaders and not of entries.
 */
public final class CommittedLog {
    private long[] firsts = new long[16];
    private long[] terms = new long[16];
    private long[] committedIn = new long[16];
    private int runs;
    private long base;
    private long last;

    /**
     * @return the index of the last committed entry
     */
    public long last() {
        return last;
    }

    /**
     * Returns the term of a committed entry.
     *
     * @param index the entry's index, after {@link #base} and up to {@link #last}
     */
    public long term(long index) {
        int run = runs - 1;
        while (firsts[run] > index) { // Nearly all queries are for one of the last runs.
            run--;
        }
        return terms[run];
    }

    /**
     * Returns the last entry that was committed in an earlier term.
     *
     * @return the index of the last entry that was committed before any node in this term or a later one did so
     */
    public long lastCommittedBefore(long term) {
        int run = runs - 1;
        while (run >= 0 && committedIn[run] >= term) {
            run--;
        }
        return run < 0 ? base : run == runs - 1 ? last : firsts[run + 1] - 1;
    }

    /**
     * Forgets committed entries that the cluster has given up because all their copies are lost.
     *
     * @param through the last entry to keep
     */
    public void truncate(long through) {
        last = Math.min(last, through);
        while (runs > 0 && firsts[runs - 1] > last) {
            runs--;
        }
    }

    /**
     * Adds the next committed entry.
     *
     * @param inTerm the term in which it was committed
     */
    public void add(long term, long inTerm) {
        last++;
        if (runs > 0 && terms[runs - 1] == term && committedIn[runs - 1] == inTerm) {
            return;
        }
        if (runs == firsts.length) {
            firsts = Arrays.copyOf(firsts, 2 * runs);
            terms = Arrays.copyOf(terms, 2 * runs);
            committedIn = Arrays.copyOf(committedIn, 2 * runs);
        }
        firsts[runs] = last;
        terms[runs] = term;
        committedIn[runs] = inTerm;
        runs++;
    }

    /** Restarts after a snapshot, which only covers committed entries. */
    void restart(LogPosition snapshot) {
        runs = 0;
        base = snapshot.index();
        last = snapshot.index();
    }
}
