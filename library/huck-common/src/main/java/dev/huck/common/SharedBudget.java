package dev.huck.common;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A memory limit that all of a node's clients share. Thread-safe. */
public class SharedBudget {
    /**
     * Bytes per client that are not counted, so that small requests are served even when other clients have used up the
     * budget.
     */
    public static final int UNCOUNTED = 4 << 10;

    private static final long CLOSED = Long.MIN_VALUE;

    private final long limit;
    private final AtomicLong held;
    /** The part of {@link #held} that was counted through this view; null if this budget is not a view. */
    private final @Nullable AtomicLong heldByView;

    public SharedBudget(long limit) {
        this.limit = limit;
        this.held = new AtomicLong();
        this.heldByView = null;
    }

    /** Creates a view of a budget, for clients whose memory {@link #closeView} releases all at once. */
    protected SharedBudget(SharedBudget whole) {
        this.limit = whole.limit;
        this.held = whole.held;
        this.heldByView = new AtomicLong();
    }

    /** Releases the memory that is counted through this view, and ignores later changes. Does nothing unless this is a view. */
    public final void closeView() {
        long left = heldByView == null ? CLOSED : heldByView.getAndSet(CLOSED);
        if (left != CLOSED) {
            held.addAndGet(-left);
        }
    }

    /** @return the limit in bytes */
    public final long limit() {
        return limit;
    }

    /** @return counted bytes in use */
    public final long held() {
        return held.get();
    }

    /** @return free bytes, at least 0; other threads may change it at any time */
    public final long room() {
        return Math.max(0, limit - held.get());
    }

    /**
     * Updates the memory that one client uses. The new amount is counted even if this method returns false; the caller
     * must then release the memory with a second call.
     *
     * @param before the client's previous usage in bytes, as passed in the last call
     * @param now the client's current usage in bytes
     * @return false if the client's use has grown and the limit is exceeded
     */
    public final boolean account(long before, long now) {
        return account(before, now, limit);
    }

    /**
     * Like {@link #account(long, long)}, with another limit.
     *
     * @param before the client's previous usage in bytes, as passed in the last call
     * @param now the client's current usage in bytes
     * @param most the limit for this call
     * @return false if the client's use has grown and that limit is exceeded
     */
    protected final boolean account(long before, long now, long most) {
        long counted = Math.max(0, now - UNCOUNTED) - Math.max(0, before - UNCOUNTED);
        return counted == 0 || !addToView(counted) || held.addAndGet(counted) <= most || counted < 0;
    }

    /** Returns false if this view is closed. */
    private boolean addToView(long bytes) {
        return heldByView == null
                || heldByView.accumulateAndGet(bytes, (sum, more) -> sum == CLOSED ? CLOSED : sum + more) != CLOSED;
    }
}
