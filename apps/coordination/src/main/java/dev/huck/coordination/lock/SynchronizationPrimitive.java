package dev.huck.coordination.lock;

import dev.huck.raft.api.CommandException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A lock, election, semaphore or barrier, with its holders and its queue of waiting claims. */
final class SynchronizationPrimitive {
    private record Key(UUID session, LockClaim.Holder holder) {}

    final String path;
    final SynchronizationPrimitiveKind kind;
    /** The number of permits of a semaphore, or of parties of a barrier; otherwise 1. */
    int capacity;

    /** The lowest token of the parties that entered a double barrier in the current round. */
    long firstTokenOfRound;

    /** The granted claims by token, and so in the order in which they were granted. */
    final TreeMap<Long, LockClaim> granted = new TreeMap<>();

    /** The waiting claims, in order of arrival. */
    final LinkedHashSet<LockClaim> queue = new LinkedHashSet<>();

    private final Map<Key, LockClaim> claims = new HashMap<>();
    private long takenPermits;

    SynchronizationPrimitive(String path, SynchronizationPrimitiveKind kind, int capacity) {
        this.path = path;
        this.kind = kind;
        this.capacity = capacity;
    }

    /** Throws {@code WRONGTYPE} unless this primitive is of one of the given kinds. */
    void requireKind(SynchronizationPrimitiveKind... wanted) {
        if (!List.of(wanted).contains(kind)) {
            throw new CommandException("WRONGTYPE " + path + " is in use as " + kind + ", not as " + wanted[0]);
        }
    }

    @Nullable
    LockClaim find(LockSession session, LockClaim.Holder holder) {
        return claims.get(new Key(session.id, holder));
    }

    void enqueue(LockClaim claim) {
        claims.put(new Key(claim.session.id, claim.holder), claim);
        queue.add(claim);
    }

    /** Grants a claim that is first in the queue, or that a snapshot shows as granted. */
    void grant(LockClaim claim, long token) {
        queue.remove(claim);
        claims.put(new Key(claim.session.id, claim.holder), claim);
        claim.token = token;
        granted.put(token, claim);
        takenPermits += claim.permits;
    }

    void remove(LockClaim claim) {
        claims.remove(new Key(claim.session.id, claim.holder));
        if (claim.isGranted()) {
            granted.remove(claim.token);
            takenPermits -= claim.permits;
        } else {
            queue.remove(claim);
        }
    }

    /**
     * Returns the first claim in the queue if it can be granted, otherwise null. Later claims never overtake the first,
     * which could otherwise starve.
     */
    @Nullable
    LockClaim nextGrantable() {
        if (queue.isEmpty() || kind.isBarrier()) {
            return null;
        }
        LockClaim first = queue.iterator().next();
        boolean fits = kind == SynchronizationPrimitiveKind.SEMAPHORE
                ? takenPermits + first.permits <= capacity
                : granted.isEmpty() || (first.isShared && granted.firstEntry().getValue().isShared);
        return fits ? first : null;
    }

    /** Whether a barrier opens: all parties have arrived, and the parties of the previous round have left. */
    boolean isBarrierReady() {
        return kind.isBarrier() && granted.isEmpty() && queue.size() >= capacity;
    }

    /** Whether any party that entered a double barrier together with the holder of this token is still inside. */
    boolean hasPartiesInside(long token) {
        return !granted.isEmpty() && token >= firstTokenOfRound;
    }

    long freePermits() {
        return capacity - takenPermits;
    }

    /**
     * Whether the primitive has neither holders nor waiters. An idle semaphore is still kept until it is deleted,
     * because a client has set its size.
     */
    boolean isIdle() {
        return granted.isEmpty() && queue.isEmpty();
    }
}
