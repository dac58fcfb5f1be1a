package dev.huck.client.coordination;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Derives a session's state from the times at which its answered renewals were sent. Every query reads the clock, so
 * the state is right even if the process was paused and no other thread has run since. Thread-safe.
 */
final class SessionLease {
    /** Covers differing clock rates, and the jumps of the cluster's lease clock, each of a second at most. */
    private static final long MIN_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final LongSupplier clock;
    private final long safeNanos;
    private final Deque<SessionState> unreportedChanges = new ArrayDeque<>();
    private final CompletableFuture<SessionState> ended = new CompletableFuture<>();

    private long lastRenewalSent;
    private SessionState state = SessionState.ACTIVE;

    /**
     * Starts the lease of a session that the cluster has opened.
     *
     * @param openSent when the command that opened the session was sent, by the clock
     */
    SessionLease(Duration ttl, long openSent, LongSupplier clock) {
        this.clock = clock;
        this.safeNanos = ttl.toNanos() - Math.max(ttl.toNanos() / 5, MIN_MARGIN_NANOS);
        this.lastRenewalSent = openSent;
    }

    synchronized SessionState state() {
        if (state == SessionState.ACTIVE && safeNanosLeft() <= 0) {
            change(SessionState.SUSPENDED);
        }
        return state;
    }

    private long safeNanosLeft() {
        return lastRenewalSent + safeNanos - clock.getAsLong();
    }

    /** Records a renewal that the cluster has confirmed. Confirmations may arrive in any order. */
    synchronized void renewed(long sent) {
        SessionState before = state();
        if (sent - lastRenewalSent > 0) {
            lastRenewalSent = sent;
        }
        if (before == SessionState.SUSPENDED && safeNanosLeft() > 0) {
            change(SessionState.ACTIVE);
        }
    }

    /** Enters a final state, unless the session has already ended. Returns whether this call ended it. */
    boolean end(SessionState last) {
        synchronized (this) {
            if (hasEnded()) {
                return false;
            }
            change(last);
        }
        return ended.complete(last);
    }

    synchronized boolean hasEnded() {
        return state == SessionState.LOST || state == SessionState.CLOSED;
    }

    /** Returns a future that is completed with the final state. */
    CompletableFuture<SessionState> ended() {
        return ended;
    }

    synchronized void requireNotEnded() {
        if (hasEnded()) {
            throw new SessionEndedException(state);
        }
    }

    private void change(SessionState next) {
        state = next;
        unreportedChanges.add(next);
        notifyAll();
    }

    /** Waits for the next change of the state. Returns null once the final state has been returned. */
    synchronized @Nullable SessionState takeChange() throws InterruptedException {
        for (SessionState now = state(); unreportedChanges.isEmpty() && !hasEnded(); now = state()) {
            TimeUnit.NANOSECONDS.timedWait(this, now == SessionState.ACTIVE ? safeNanosLeft() : Long.MAX_VALUE);
        }
        return unreportedChanges.poll();
    }

    /** Waits until the next renewal is due, which leaves time for retries. Returns false if the session has ended. */
    synchronized boolean awaitRenewalTime() throws InterruptedException {
        long due = lastRenewalSent + safeNanos / 3;
        while (!hasEnded() && due - clock.getAsLong() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, due - clock.getAsLong());
        }
        return !hasEnded();
    }

    /** Waits while the session is suspended. Returns false if it still is at the deadline. */
    synchronized boolean awaitActive(long deadline) throws InterruptedException {
        while (state() == SessionState.SUSPENDED && deadline - clock.getAsLong() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - clock.getAsLong());
        }
        requireNotEnded();
        return state == SessionState.ACTIVE;
    }
}
