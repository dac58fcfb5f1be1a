package dev.huck.coordination.lock;

import dev.huck.raft.api.CommandException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A lock, election, semaphore or barrier: who holds it, and who waits. */
final class Place {
    private record Key(UUID session, Claim.Holder holder) {}

    final String path;
    final Kind kind;
    /** The permits of a semaphore, or how many a barrier waits for; else 1. */
    int capacity;

    /** The first token of those who are inside a double barrier together. */
    long opened;

    /** By token, and so in the order in which they were granted. */
    final TreeMap<Long, Claim> granted = new TreeMap<>();

    /** In order of arrival. */
    final LinkedHashSet<Claim> queue = new LinkedHashSet<>();

    private final Map<Key, Claim> claims = new HashMap<>();
    private long taken;

    Place(String path, Kind kind, int capacity) {
        this.path = path;
        this.kind = kind;
        this.capacity = capacity;
    }

    /** Refuses commands that are meant for something else. */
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

    /** Grants a claim: the first in the queue, or one that a snapshot shows as granted. */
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

    /** @return the first in the queue, if there is room for it. Nobody passes it, or it might wait forever */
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

    /** @return whether a barrier opens: all parties have arrived, and those of the round before have left */
    boolean isComplete() {
        return kind.gathers() && granted.isEmpty() && queue.size() >= capacity;
    }

    /**
     * @return whether any party that entered a double barrier together with the holder of this token is still inside
     */
    boolean hasCompanions(long token) {
        return !granted.isEmpty() && token >= opened;
    }

    long free() {
        return capacity - taken;
    }

    /**
     * @return whether it has neither holders nor waiters. Semaphores stay nevertheless until they are deleted, because
     *     somebody has set their size
     */
    boolean isIdle() {
        return granted.isEmpty() && queue.isEmpty();
    }
}
