package dev.huck.runtime.queue;

import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection's operations in order on their way to the log. The state machine thread owns it, except for two counters,
 * which tell the connection's thread and the event loop whether an operation would overtake an earlier one.
 */
public final class DispatchState {
    /** The number of operations that the state machine thread still has to dispatch. Thread-safe. */
    private final AtomicInteger undispatchedCount = new AtomicInteger();
    /** The number of operations that the event loop has returned. Thread-safe. */
    private final AtomicInteger returned = new AtomicInteger();

    /** The operations that need the event loop but wait behind earlier operations. */
    public final ArrayDeque<QueuedClientCommand> undispatched = new ArrayDeque<>();
    /** The number of {@link #returned} operations that the state machine thread has requeued. */
    private int requeuedCount;
    /** The number of groups of forwarded commands whose outcome is open after a leader change. */
    private int unresolvedGroups;
    /** The dispatched command that holds back all later commands; null if no command does. */
    private @Nullable QueuedClientCommand holder;
    /** The number of unanswered operations that the leader runs for a proxy client. */
    private int proxied;

    // ---- thread-safe methods

    /** Records that this many operations are being handed to the state machine thread for dispatch. */
    public void addUndispatched(int count) {
        undispatchedCount.addAndGet(count);
    }

    public boolean hasUndispatched() {
        return undispatchedCount.get() > 0;
    }

    /**
     * Records that an operation is about to be returned to the state machine thread, which will dispatch it again. The
     * order of the two increments matters: a thread that sees the new {@link #returned} count also sees that later
     * operations must go through the state machine thread.
     */
    void willReturn() {
        undispatchedCount.incrementAndGet();
        returned.incrementAndGet();
    }

    /** Returns the number of returned operations. Call this method before {@link #hasUndispatched}. */
    public int returned() {
        return returned.get();
    }

    // ---- methods for the state machine thread

    /** Records that a returned operation is requeued. */
    public void requeued(QueuedClientCommand operation) {
        requeuedCount++;
        release(operation);
    }

    int requeuedCount() {
        return requeuedCount;
    }

    /** Counts the groups of forwarded commands whose outcome is open. No command is dispatched until none is left. */
    public void addUnresolvedGroups(int count) {
        unresolvedGroups += count;
    }

    /**
     * Whether no operation may be dispatched until an earlier command has its result. Having the result is enough,
     * because the reply may still wait for an earlier read that was returned and must be dispatched again.
     */
    public boolean isHeldBack() {
        return unresolvedGroups > 0 || (holder != null && !holder.isDecided());
    }

    /**
     * Records a dispatched operation. If the operation holds back later operations, they go through the state machine
     * thread until it is answered.
     */
    public void holdBack(QueuedClientCommand sent) {
        if (sent.holdsBackLater() && sent.state() != QueuedClientCommand.OperationState.GONE) {
            if (holder == null) {
                undispatchedCount.incrementAndGet();
            }
            holder = sent;
        }
    }

    /**
     * Removes and returns the operation that holds back later operations. That operation still counts as undispatched.
     */
    public @Nullable QueuedClientCommand takeHolder() {
        QueuedClientCommand taken = holder;
        holder = null;
        return taken;
    }

    /** Stops an operation from holding back later operations, because it was answered or returned. */
    void release(QueuedClientCommand sent) {
        if (sent == holder) {
            holder = null;
            undispatchedCount.decrementAndGet();
        }
    }

    /**
     * Counts the operations that the leader runs for a proxy client. Until they are answered, later operations go through the state machine
     * thread.
     */
    void addProxied(int count) {
        undispatchedCount.addAndGet(count);
        proxied += count;
    }

    public boolean hasProxied() {
        return proxied > 0;
    }

    /** Records that this many operations have been dispatched or answered. */
    public void removeUndispatched(int count) {
        undispatchedCount.addAndGet(-count);
    }
}
