package dev.huck.runtime.queue;

/** What one connection's earlier operations demand of its next reads. State machine thread only. */
public final class ReadState {
    /** The number of reads that can't see later commands, because they are answered or forwarded. */
    long isolatedReads;
    /** The number of writes in the queue that have failed with {@code UNKNOWN}. */
    int unknownWrites;

    private long highestIndexShown;
    private boolean hasLastTimedOut;
    private long timedOutSince;

    /** Whether a write in the queue has failed with {@code UNKNOWN}, and so may take effect at any time. */
    public boolean hasUnknownWrites() {
        return unknownWrites != 0;
    }

    /** Returns the highest log index that a reply has reflected. Later replies never use an older state. */
    public long highestIndexShown() {
        return highestIndexShown;
    }

    /** Records that a reply reflects this log index. */
    public void onIndexShown(long index) {
        highestIndexShown = Math.max(highestIndexShown, index);
    }

    /** Records that a read runs. */
    public void onRun() {
        hasLastTimedOut = false;
    }

    /** Records that a read has timed out, which had waited for a newer state since the given time. */
    public void onTimeout(long since) {
        hasLastTimedOut = true;
        timedOutSince = since;
    }

    /**
     * Returns since when a read that finds the state too old counts as waiting. If the last read has timed out, the pipelined
     * reads that have waited as long time out together with it.
     */
    public long waitingSince(QueuedRead read, long now) {
        if (!hasLastTimedOut || timedOutSince - now >= 0) {
            return now;
        }
        return timedOutSince - read.startedAt() > 0 ? timedOutSince : read.startedAt();
    }
}
