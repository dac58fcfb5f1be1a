package dev.huck.bench.load;

/** The scheduled start times of operations at a constant rate, independent of when earlier operations complete. */
final class LoadArrivalSchedule {
    private final long begin;
    private final double interval;
    private long started;
    private long end = Long.MAX_VALUE;

    /**
     * Creates a schedule whose first operation is due at {@code begin}.
     *
     * @param begin the first start time, in nanoseconds like all times in this class
     * @param rate operations per second
     */
    LoadArrivalSchedule(long begin, double rate) {
        this.begin = begin;
        this.interval = 1e9 / rate;
    }

    /** The number of operations that are due but not started. */
    long dueCount(long now) {
        long until = Math.min(now, end) - begin;
        return until < 0 ? 0 : (long) (until / interval) + 1 - started;
    }

    /** Takes the next operation and returns its scheduled start. */
    long next() {
        return at(started++);
    }

    /** The time until the next operation is due. */
    long nanosUntilNext(long now) {
        long next = at(started + dueCount(now));
        return next > end ? Long.MAX_VALUE : next - now;
    }

    /** Ends the schedule: no operation is scheduled after the given time. */
    void end(long time) {
        end = time;
    }

    private long at(long number) {
        return begin + (long) (number * interval);
    }
}
