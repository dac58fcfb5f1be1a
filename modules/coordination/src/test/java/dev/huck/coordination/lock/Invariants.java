package dev.huck.coordination.lock;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the invariants of the lock state after each command. Recomputes all totals instead of trusting the counters in
 * the state.
 */
final class Invariants {
    private long lastToken;
    /** The largest token seen so far for each path. */
    private final Map<String, Long> newest = new HashMap<>();
    /** The order in which the claims were first seen. */
    private Map<String, Long> arrivals = new HashMap<>();

    private long clock;

    void check(Locks locks) {
        require(locks.lastToken >= lastToken, "tokens went back from %s to %s", lastToken, locks.lastToken);
        Set<Long> tokens = new HashSet<>();
        Map<String, Long> still = new HashMap<>();
        long claims = 0;
        for (Place place : locks.places.values()) {
            holders(place);
            for (Claim claim : place.granted.values()) {
                require(tokens.add(claim.token), "token %s was given twice", claim.token);
                require(claim.token <= locks.lastToken, "token %s is not from the counter", claim.token);
            }
            newest(place);
            order(place, still);
            claims += place.granted.size() + place.queue.size();
            for (Claim claim : place.queue) {
                listed(locks, claim);
            }
            for (Claim claim : place.granted.values()) {
                listed(locks, claim);
            }
        }
        long ofSessions = locks.sessions.all().stream()
                .mapToLong(session -> session.claims.size())
                .sum();
        require(ofSessions == claims, "sessions list %s claims, places %s", ofSessions, claims);
        arrivals = still;
        lastToken = locks.lastToken;
    }

    private static void holders(Place place) {
        int permits =
                place.granted.values().stream().mapToInt(claim -> claim.permits).sum();
        boolean alone = place.granted.values().stream().anyMatch(claim -> !claim.isShared);
        Claim first = place.queue.stream().findFirst().orElse(null);
        switch (place.kind) {
            case LOCK, ELECTION -> {
                require(!alone || place.granted.size() == 1, "%s has several holders", place.path);
                require(first == null || !place.granted.isEmpty(), "%s is free although a claim is waiting", place.path);
                require(first == null || alone || !first.isShared, "%s could be shared with the first waiter", place.path);
            }
            case SEMAPHORE ->
                require(
                        first == null || permits + first.permits > place.capacity,
                        "%s has enough permits for the first waiter",
                        place.path);
            case BARRIER ->
                require(place.granted.isEmpty() && place.queue.size() < place.capacity, "%s did not open", place.path);
            case DOUBLE_BARRIER -> {
                require(place.granted.size() <= place.capacity, "%s admitted too many parties", place.path);
                require(!place.granted.isEmpty() || place.queue.size() < place.capacity, "%s did not open", place.path);
            }
        }
    }

    /** A resource that refuses older tokens must never refuse the current holder of the lock. */
    private void newest(Place place) {
        for (Claim holder : place.granted.values()) {
            if (holder.isShared || (place.kind != Kind.LOCK && place.kind != Kind.ELECTION)) {
                return;
            }
            long token = holder.token;
            require(newest.getOrDefault(place.path, 0L) <= token, "%s has an old token %s", place.path, token);
            newest.put(place.path, token);
        }
    }

    /** Checks that every holder arrived before all claims that are still waiting. */
    private void order(Place place, Map<String, Long> still) {
        long last = 0;
        for (Claim claim : place.granted.values()) {
            last = Math.max(last, arrival(claim, still));
        }
        for (Claim claim : place.queue) {
            long arrival = arrival(claim, still);
            require(arrival > last, "a claim overtook another in the queue of %s", place.path);
            last = arrival;
        }
    }

    private long arrival(Claim claim, Map<String, Long> still) {
        String name = claim.place.path + " " + claim.session.id + " " + claim.holder;
        long arrival = arrivals.containsKey(name) ? arrivals.get(name) : ++clock;
        still.put(name, arrival);
        return arrival;
    }

    private static void listed(Locks locks, Claim claim) {
        require(
                locks.sessions.find(claim.session.id) == claim.session && claim.session.claims.contains(claim),
                "%s has a claim without a session",
                claim.place.path);
        require(!claim.requests.isEmpty(), "%s has a claim without a request", claim.place.path);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would need another dependency
    private static void require(boolean holds, String otherwise, Object... values) {
        if (!holds) {
            throw new AssertionError(String.format(otherwise, values));
        }
    }
}
