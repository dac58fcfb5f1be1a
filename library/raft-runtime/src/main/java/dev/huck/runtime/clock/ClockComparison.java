package dev.huck.runtime.clock;

import dev.huck.runtime.env.ClusterClock;
import java.util.Map;
import java.util.TreeMap;

/**
 * One round of readings of the voters' clocks. Each reading is a range of offsets from this node's monotonic clock, because it
 * was taken at some moment between the request and the reply. So a delayed message makes a reading less exact, but never wrong.
 */
final class ClockComparison {
    /** A range of offsets, both ends included. */
    record Range(long low, long high) {
        /** Returns the offset in this range that is nearest to the given one. */
        long clamp(long offset) {
            return Math.max(low, Math.min(high, offset));
        }
    }

    private final long askedAt;
    private final Range own;
    private final Map<Long, Range> voters = new TreeMap<>();

    /**
     * @param askedAt the monotonic time before the requests are sent
     * @param wall this node's wall clock, read after that
     * @param readAt the monotonic time after the wall clock was read
     */
    ClockComparison(long askedAt, long wall, long readAt) {
        this.askedAt = askedAt;
        this.own = rangeOf(wall, readAt);
    }

    long askedAt() {
        return askedAt;
    }

    Range own() {
        return own;
    }

    /** Returns the offsets that a time in a reply may have. */
    Range rangeOf(long time, long receivedAt) {
        return new Range(time - receivedAt, time - askedAt);
    }

    int size() {
        return voters.size();
    }

    void add(long voter, Range reading) {
        voters.putIfAbsent(voter, reading);
    }

    /**
     * Moves an offset only as far as a majority of the clocks demands: forward if a majority is later, and back if a majority is
     * earlier. Of three exact readings, that gives the median.
     */
    long correct(long offset, int majority) {
        if (voters.size() < majority) {
            return offset;
        }
        return new Range(lows()[size() - majority], highs()[majority - 1]).clamp(offset);
    }

    /** Whether a majority says that it is at least some time, and a majority that it is at most about that time. */
    boolean isConclusive(int majority) {
        return size() >= majority && lows()[majority - 1] - highs()[size() - majority] <= ClusterClock.TOLERANCE_NANOS;
    }

    private long[] lows() {
        return voters.values().stream().mapToLong(Range::low).sorted().toArray();
    }

    private long[] highs() {
        return voters.values().stream().mapToLong(Range::high).sorted().toArray();
    }
}
