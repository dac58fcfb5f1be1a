package dev.huck.coordination.lock;

import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;

/** A client session that owns claims, and loses all of them if its lease is not renewed in time. */
final class LockSession {
    static final Comparator<LockSession> BY_DEADLINE =
            Comparator.comparingLong((LockSession each) -> each.deadline).thenComparing(each -> each.id);

    /** The owner of a session that no limited user has opened. No user has this name. */
    static final String NO_OWNER = " ";

    final UUID id;
    /** The {@link SessionUser} that has opened the session, or {@link #NO_OWNER}. */
    final String owner;

    final String label;
    /** How long the session lives without a renewal, in nanoseconds. */
    final long ttl;

    /**
     * Whether the session was created implicitly for a single command. While that command is blocked, its client cannot
     * renew the lease. Instead the command is probed: it is woken up, and runs again only if its client is still
     * connected.
     */
    final boolean isImplicit;

    /**
     * When the lease expires, on the lease clock. Only {@link LockSessionIndex} may change this field, because it sorts by it.
     */
    long deadline;

    /** Whether the blocked command has been woken up by a probe and has not run yet. */
    boolean isProbed;

    /**
     * Sorted independently of the order of arrival, because snapshots do not record that order. Change this set only
     * with {@link #add} and {@link #remove}.
     */
    final TreeSet<LockClaim> claims = new TreeSet<>(LockClaim.ORDER);

    final FinishedLockRequests finishedRequests = new FinishedLockRequests();

    LockSession(UUID id, String label, long ttl, boolean isImplicit, String owner) {
        this.owner = owner;
        this.id = id;
        this.label = label;
        this.ttl = ttl;
        this.isImplicit = isImplicit;
    }

    synchronized void add(LockClaim claim) {
        claims.add(claim);
    }

    synchronized void remove(LockClaim claim) {
        claims.remove(claim);
    }

    /** Returns the primitives that this session holds or waits for. Thread-safe. */
    synchronized List<SynchronizationPrimitive> claimedPrimitives() {
        return claims.stream().map(claim -> claim.primitive).toList();
    }
}
