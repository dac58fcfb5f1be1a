package dev.huck.coordination.lock;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the invariants of the lock state after each command. Recomputes all totals instead of trusting the counters in
 * the state.
 */
final class LockInvariants {
    private long lastToken;
    /** The largest token seen so far for each path. */
    private final Map<String, Long> newest = new HashMap<>();
    /** The order in which the claims were first seen. */
    private Map<String, Long> arrivals = new HashMap<>();

    private long clock;

    void check(LockState locks) {
        require(locks.lastToken >= lastToken, "tokens went back from %s to %s", lastToken, locks.lastToken);
        Set<Long> tokens = new HashSet<>();
        Map<String, Long> still = new HashMap<>();
        long claims = 0;
        for (SynchronizationPrimitive primitive : locks.primitives.values()) {
            checkHolders(primitive);
            for (LockClaim claim : primitive.granted.values()) {
                require(tokens.add(claim.token), "token %s was given twice", claim.token);
                require(claim.token <= locks.lastToken, "token %s is not from the counter", claim.token);
            }
            checkTokenOrder(primitive);
            checkArrivalOrder(primitive, still);
            claims += primitive.granted.size() + primitive.queue.size();
            for (LockClaim claim : primitive.queue) {
                checkListedInSession(locks, claim);
            }
            for (LockClaim claim : primitive.granted.values()) {
                checkListedInSession(locks, claim);
            }
        }
        long ofSessions = locks.sessions.all().stream()
                .mapToLong(session -> session.claims.size())
                .sum();
        require(ofSessions == claims, "sessions list %s claims, places %s", ofSessions, claims);
        arrivals = still;
        lastToken = locks.lastToken;
    }

    private static void checkHolders(SynchronizationPrimitive primitive) {
        int permits = primitive.granted.values().stream()
                .mapToInt(claim -> claim.permits)
                .sum();
        boolean alone = primitive.granted.values().stream().anyMatch(claim -> !claim.isShared);
        LockClaim first = primitive.queue.stream().findFirst().orElse(null);
        switch (primitive.kind) {
            case LOCK, ELECTION -> {
                require(!alone || primitive.granted.size() == 1, "%s has several holders", primitive.path);
                require(
                        first == null || !primitive.granted.isEmpty(),
                        "%s is free although a claim is waiting",
                        primitive.path);
                require(
                        first == null || alone || !first.isShared,
                        "%s could be shared with the first waiter",
                        primitive.path);
            }
            case SEMAPHORE ->
                require(
                        first == null || permits + first.permits > primitive.capacity,
                        "%s has enough permits for the first waiter",
                        primitive.path);
            case BARRIER ->
                require(
                        primitive.granted.isEmpty() && primitive.queue.size() < primitive.capacity,
                        "%s did not open",
                        primitive.path);
            case DOUBLE_BARRIER -> {
                require(primitive.granted.size() <= primitive.capacity, "%s admitted too many parties", primitive.path);
                require(
                        !primitive.granted.isEmpty() || primitive.queue.size() < primitive.capacity,
                        "%s did not open",
                        primitive.path);
            }
        }
    }

    /** A resource that refuses older tokens must never refuse the current holder of the lock. */
    private void checkTokenOrder(SynchronizationPrimitive primitive) {
        for (LockClaim holder : primitive.granted.values()) {
            if (holder.isShared
                    || (primitive.kind != SynchronizationPrimitiveKind.LOCK
                            && primitive.kind != SynchronizationPrimitiveKind.ELECTION)) {
                return;
            }
            long token = holder.token;
            require(newest.getOrDefault(primitive.path, 0L) <= token, "%s has an old token %s", primitive.path, token);
            newest.put(primitive.path, token);
        }
    }

    /** Checks that every holder arrived before all claims that are still waiting. */
    private void checkArrivalOrder(SynchronizationPrimitive primitive, Map<String, Long> still) {
        long last = 0;
        for (LockClaim claim : primitive.granted.values()) {
            last = Math.max(last, arrival(claim, still));
        }
        for (LockClaim claim : primitive.queue) {
            long arrival = arrival(claim, still);
            require(arrival > last, "a claim overtook another in the queue of %s", primitive.path);
            last = arrival;
        }
    }

    private long arrival(LockClaim claim, Map<String, Long> still) {
        String name = claim.primitive.path + " " + claim.session.id + " " + claim.holder;
        long arrival = arrivals.containsKey(name) ? arrivals.get(name) : ++clock;
        still.put(name, arrival);
        return arrival;
    }

    private static void checkListedInSession(LockState locks, LockClaim claim) {
        require(
                locks.sessions.find(claim.session.id) == claim.session && claim.session.claims.contains(claim),
                "%s has a claim without a session",
                claim.primitive.path);
        require(!claim.requests.isEmpty(), "%s has a claim without a request", claim.primitive.path);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would need another dependency
    private static void require(boolean holds, String otherwise, Object... values) {
        if (!holds) {
            throw new AssertionError(String.format(otherwise, values));
        }
    }
}
