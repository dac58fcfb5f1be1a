package dev.huck.raft.core.replica;

/** Measures how long a thread with pending tasks has made no progress. Thread-safe. */
final class OpenWork {
    private int open;
    private long since;

    synchronized void added(long now) {
        if (open++ == 0) {
            since = now;
        }
    }

    synchronized void done(int count, long now) {
        open -= count;
        since = now;
    }

    /**
     * Returns the nanoseconds since the last task finished, or since the thread stopped being idle; 0 if no task is
     * pending.
     */
    synchronized long nanos(long now) {
        return open == 0 ? 0 : now - since;
    }
}
