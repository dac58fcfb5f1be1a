package dev.huck.runtime.env;

/** Measures how long a thread with pending tasks has made no progress. Thread-safe. */
public final class StallTimer {
    private int pendingTasks;
    private long lastProgressAt;

    public synchronized void added(long now) {
        if (pendingTasks++ == 0) {
            lastProgressAt = now;
        }
    }

    public synchronized void done(int count, long now) {
        pendingTasks -= count;
        lastProgressAt = now;
    }

    /**
     * Returns the nanoseconds since the last task finished, or since the thread stopped being idle; 0 if no task is
     * pending.
     */
    public synchronized long stalledNanos(long now) {
        return pendingTasks == 0 ? 0 : now - lastProgressAt;
    }
}
