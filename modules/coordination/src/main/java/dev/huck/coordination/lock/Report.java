package dev.huck.coordination.lock;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the map replies that describe locks, claims and sessions. */
final class Report {
    private static final long SECOND = 1_000_000_000L;

    private final Locks locks;

    Report(Locks locks) {
        this.locks = locks;
    }

    Map<String, Object> place(Place place) {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put("path", place.path);
        shown.put("kind", place.kind.toString());
        if (place.kind == Kind.SEMAPHORE) {
            shown.put("permits", place.capacity);
            shown.put("free", place.free());
        } else if (place.kind.gathers()) {
            shown.put("parties", place.capacity);
        }
        shown.put("holders", place.granted.values().stream().map(this::claim).toList());
        shown.put("waiters", place.queue.stream().map(this::claim).toList());
        return shown;
    }

    private Map<String, Object> claim(Claim claim) {
        Map<String, Object> shown = new LinkedHashMap<>();
        if (claim.isGranted()) {
            shown.put("token", claim.token);
        }
        shown.put("session", claim.session.id.toString());
        shown.put("label", claim.session.label);
        if (!claim.holder.as().isEmpty()) {
            shown.put("as", claim.holder.as());
        }
        switch (claim.place.kind) {
            case LOCK -> shown.put("mode", claim.isShared ? "shared" : "exclusive");
            case ELECTION -> shown.put("value", claim.value);
            case SEMAPHORE -> shown.put("permits", claim.permits);
            default -> {}
        }
        if (claim.isGranted()) {
            shown.put("requests", claim.requests.size());
            shown.put("left", left(claim.session));
        }
        return shown;
    }

    Map<String, Object> leader(Claim leader) {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put("value", leader.value);
        shown.put("token", leader.token);
        shown.put("session", leader.session.id.toString());
        shown.put("label", leader.session.label);
        return shown;
    }

    Map<String, Object> session(Session session) {
        Map<String, Object> shown = new LinkedHashMap<>();
        shown.put("session", session.id.toString());
        shown.put("label", session.label);
        shown.put("ttl", session.ttl / SECOND);
        shown.put("left", left(session));
        shown.put(
                "claims", session.claims.stream().map(claim -> claim.place.path).toList());
        return shown;
    }

    List<Map<String, Object>> sessions() {
        return locks.sessions.all().stream().map(this::session).toList();
    }

    /** Returns the rest of the lease in seconds, rounded up, so that 0 means expired. */
    private long left(Session session) {
        return Math.max(0, (session.deadline - locks.clock.now() + SECOND - 1) / SECOND);
    }
}
