package dev.huck.client.coordination;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A lock, or the leadership of an election, that the cluster has granted to a session. Any thread may use and close
 * it.
 */
public final class HeldLock implements AutoCloseable {
    private final long token;
    private final SessionLease lease;
    private final Runnable release;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    HeldLock(long token, SessionLease lease, Runnable release) {
        this.token = token;
        this.lease = lease;
        this.release = release;
    }

    /**
     * Returns the fencing token. The program may be paused right after {@link #isHeld}, so the protected resource must
     * refuse a token that is smaller than one that it has seen.
     *
     * @return a number that is larger than the tokens of all earlier holders
     */
    public long token() {
        return token;
    }

    /**
     * Checks, by the local clock alone, that the cluster cannot have expired the lock.
     *
     * @return true if the lock is not closed and its session is {@link SessionState#ACTIVE}
     */
    public boolean isHeld() {
        return !isClosed.get() && lease.state() == SessionState.ACTIVE;
    }

    /**
     * Releases the lock, or resigns as the leader. Waits up to 5 seconds for the cluster; after that, the release is
     * retried in the background for as long as the session lives.
     */
    @Override
    public void close() {
        if (!isClosed.getAndSet(true) && !lease.hasEnded()) {
            release.run();
        }
    }
}
