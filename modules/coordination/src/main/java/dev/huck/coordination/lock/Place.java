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
final class Place {
    private record Key(UUID session, Claim.Holder holder) {}

    final String path;
    final Kind kind;
    /** The number of permits of a semaphore, or of parties of a barrier; otherwise 1. */
    int capacity;

    /** The lowest token of the parties that entered a double barrier in the current round. */
    long opened;

    /** The granted claims by token, and so in the order in which they were granted. */
    final TreeMap<Long, Claim> granted = new TreeMap<>();

    /** The waiting claims, in order of arrival. */
    final LinkedHashSet<Claim> queue = new LinkedHashSet<>();

    private final Map<Key, Claim> claims = new HashMap<>();
    private long taken;

    Place(String path, Kind kind, int capacity) {
        this.path = path;
        this.kind = kind;
        this.capacity = capacity;
    }

    /** Throws {@code WRONGTYPE} unless this primitive is of one of the given kinds. */
    void require(Kind... wanted) {
        if (!List.of(wanted).contains(kind)) {
            throw new CommandException("WRONGTYPE " + path + " is in use as " + kind + ", not as " + wanted[0]);
        }
    }

    @Nullable
    Claim find(Session session, Claim.Holder holder) {
        return claims.get(new Key(session.id, holder));
    }

    void enqueue(Claim claim) {
        claims.put(new Key(claim.session.id, claim.holder), claim);
        queue.add(claim);
    }

    /** Grants a claim that is first in the queue, or that a snapshot shows as granted. */
    void grant(Claim claim, long token) {
        queue.remove(claim);
        claims.put(new Key(claim.session.id, claim.holder), claim);
        claim.token = token;
        granted.put(token, claim);
        taken += claim.permits;
    }

    void remove(Claim claim) {
        claims.remove(new Key(claim.session.id, claim.holder));
        if (claim.isGranted()) {
            granted.remove(claim.token);
            taken -= claim.permits;
        } else {
            queue.remove(claim);
        }
    }

    /**
     * Returns the first claim in the queue if it can be granted, otherwise null. Later claims never overtake the first,
     * which could otherwise starve.
     */
    @Nullable
    Claim next() {
        if (queue.isEmpty() || kind.gathers()) {
            return null;
        }
        Claim first = queue.iterator().next();
        boolean fits = kind == Kind.SEMAPHORE
                ? taken + first.permits <= capacity
                : granted.isEmpty() || (first.isShared && granted.firstEntry().getValue().isShared);
        return fits ? first : null;
    }

    /** Whether a barrier opens: all parties have arrived, and the parties of the previous round have left. */
    boolean isComplete() {
        return kind.gathers() && granted.isEmpty() && queue.size() >= capacity;
    }

    /** Whether any party that entered a double barrier together with the holder of this token is still inside. */
    boolean hasCompanions(long token) {
        return !granted.isEmpty() && token >= opened;
    }

    long free() {
        return capacity - taken;
    }

    /**
     * Whether the primitive has neither holders nor waiters. An idle semaphore is still kept until it is deleted,
     * because a client has set its size.
     */
    boolean isIdle() {
        return granted.isEmpty() && queue.isEmpty();
    }
}
