package dev.huck.coordination.lock;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the map replies that describe locks, claims and sessions. */
final class LockReplyFormatter {
    private static final long SECOND = 1_000_000_000L;

    private final LockState locks;

    LockReplyFormatter(LockState locks) {
        this.locks = locks;
    }

    Map<String, Object> primitive(SynchronizationPrimitive primitive) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("path", primitive.path);
        fields.put("kind", primitive.kind.toString());
        if (primitive.kind == SynchronizationPrimitiveKind.SEMAPHORE) {
            fields.put("permits", primitive.capacity);
            fields.put("free", primitive.freePermits());
        } else if (primitive.kind.isBarrier()) {
            fields.put("parties", primitive.capacity);
        }
        fields.put(
                "holders", primitive.granted.values().stream().map(this::claim).toList());
        fields.put("waiters", primitive.queue.stream().map(this::claim).toList());
        return fields;
    }

    private Map<String, Object> claim(LockClaim claim) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (claim.isGranted()) {
            fields.put("token", claim.token);
        }
        fields.put("session", claim.session.id.toString());
        fields.put("label", claim.session.label);
        if (!claim.holder.as().isEmpty()) {
            fields.put("as", claim.holder.as());
        }
        switch (claim.primitive.kind) {
            case LOCK -> fields.put("mode", claim.isShared ? "shared" : "exclusive");
            case ELECTION -> fields.put("value", claim.value);
            case SEMAPHORE -> fields.put("permits", claim.permits);
            default -> {}
        }
        if (claim.isGranted()) {
            fields.put("requests", claim.requests.size());
            fields.put("left", secondsLeft(claim.session));
        }
        return fields;
    }

    Map<String, Object> leader(LockClaim leader) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("value", leader.value);
        fields.put("token", leader.token);
        fields.put("session", leader.session.id.toString());
        fields.put("label", leader.session.label);
        return fields;
    }

    Map<String, Object> sessionWithKeys(LockSession session) {
        Map<String, Object> fields = session(session);
        Collection<String> paths = locks.keys.paths(session.id);
        if (!paths.isEmpty()) {
            fields.put("keys", List.copyOf(paths));
        }
        return fields;
    }

    Map<String, Object> session(LockSession session) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("session", session.id.toString());
        fields.put("label", session.label);
        fields.put("ttl", session.ttl / SECOND);
        fields.put("left", secondsLeft(session));
        fields.put(
                "claims",
                session.claims.stream().map(claim -> claim.primitive.path).toList());
        return fields;
    }

    /** Returns the rest of the lease in seconds, rounded up, so that 0 means expired. */
    private long secondsLeft(LockSession session) {
        return Math.max(0, (session.deadline - locks.clock.now() + SECOND - 1) / SECOND);
    }
}
