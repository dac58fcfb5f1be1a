package dev.huck.runtime.request;

import java.util.ArrayDeque;

/**
 * Tracks the last time, on this node's monotonic clock, at which the local state was known to be up to date. A
 * confirmation from the leader says that all entries committed at a given time are at or below an index; the
 * confirmation takes effect once that index is applied. The time is taken when the request to the leader is sent, so
 * the state may appear older than it is, but never newer. State machine thread only.
 */
public final class StalenessTracker {
    /**
     * More confirmations accumulate only if the node lags far behind. The newer confirmations are then dropped, because
     * the oldest take effect first.
     */
    private static final int MAX_CONFIRMATIONS = 64;

    private final ArrayDeque<CommitIndexConfirmation> confirmations = new ArrayDeque<>();
    private boolean known;
    private long at;

    private record CommitIndexConfirmation(long index, long at) {}

    public void addConfirmation(long index, long askedAt) {
        if (confirmations.size() < MAX_CONFIRMATIONS) {
            confirmations.addLast(new CommitIndexConfirmation(index, askedAt));
        }
    }

    /** Records that the state machine has applied the log up to the given index. */
    public void applied(long index) {
        while (!confirmations.isEmpty() && confirmations.getFirst().index <= index) {
            at = confirmations.removeFirst().at;
            known = true;
        }
    }

    /** Discards all confirmations, because the state was replaced, possibly by an older state. */
    public void reset() {
        known = false;
        confirmations.clear();
    }

    /** Whether the state includes all entries that were committed at the given time. */
    public boolean isFreshAsOf(long time) {
        return known && at - time >= 0;
    }

    /**
     * Whether a pending confirmation will prove the state up to date as of the given time, once more entries are
     * applied.
     */
    public boolean willBeFreshAsOf(long time) {
        return !confirmations.isEmpty() && confirmations.getLast().at - time >= 0;
    }

    /** Describes how stale the state may be, for use in an error reply. */
    public String describeAge(long now) {
        return known
                ? "last confirmed " + (now - at) / 1_000_000 + " ms ago that it was up to date"
                : "does not know how old its state is";
    }
}
