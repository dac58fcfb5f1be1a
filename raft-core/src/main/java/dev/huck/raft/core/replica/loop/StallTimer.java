package dev.huck.raft.core.replica.loop;

/** Measures how long a thread with pending tasks has made no progress. Thread-safe. */
final class StallTimer {
    private int pendingTasks;
    private long lastProgressAt;

    synchronized void added(long now) {
        if (pendingTasks++ == 0) {
            lastProgressAt = now;
        }
    }

    synchronized void done(int count, long now) {
        pendingTasks -= count;
        lastProgressAt = now;
    }

    /**
     * Returns the nanoseconds since the last task finished, or since the thread stopped being idle; 0 if no task is
     * pending.
     */
    synchronized long stalledNanos(long now) {
        return pendingTasks == 0 ? 0 : now - lastProgressAt;
    }
}
