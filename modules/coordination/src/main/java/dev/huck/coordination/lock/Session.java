package dev.huck.coordination.lock;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.UUID;

/** The owner of claims, which loses all of them if its lease is not renewed in time. */
final class Session {
    static final Comparator<Session> BY_DEADLINE =
            Comparator.comparingLong((Session each) -> each.deadline).thenComparing(each -> each.id);

    /** Anyone who knows it can use the session. */
    final UUID id;

    final String label;
    /** How long it lives without a renewal. */
    final long ttl;

    /**
     * Whether it was created for a single command. While that command waits, nobody renews the lease: the command
     * itself is asked, and runs again only if its client is still there.
     */
    final boolean isOwn;

    /** On the lease clock. {@link Sessions} is sorted by it, so only that changes it. */
    long deadline;

    /** Whether the command has been asked, and has not answered yet. */
    boolean isAsked;

    /** In an order that does not depend on what happened, as snapshots don't have it. */
    final TreeSet<Claim> claims = new TreeSet<>(Claim.ORDER);

    final PastRequests past = new PastRequests();

    Session(UUID id, String label, long ttl, boolean isOwn) {
        this.id = id;
        this.label = label;
        this.ttl = ttl;
        this.isOwn = isOwn;
    }
}
