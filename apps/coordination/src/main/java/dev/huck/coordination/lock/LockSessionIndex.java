package dev.huck.coordination.lock;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** All lock sessions, indexed by id and by lease deadline. */
final class LockSessionIndex {
    static final int MAX_SESSIONS = 100_000;

    /** Concurrent, because {@link SessionPermissions} finds sessions on the threads of connections. */
    private final ConcurrentSkipListMap<UUID, LockSession> byId = new ConcurrentSkipListMap<>();

    private final TreeSet<LockSession> byDeadline = new TreeSet<>(LockSession.BY_DEADLINE);

    void add(LockSession session, long deadline) {
        byId.put(session.id, session);
        session.deadline = deadline;
        byDeadline.add(session);
    }

    void remove(LockSession session) {
        byId.remove(session.id);
        byDeadline.remove(session);
    }

    void extend(LockSession session, long deadline) {
        byDeadline.remove(session);
        session.deadline = deadline;
        byDeadline.add(session);
    }

    @Nullable
    LockSession find(UUID id) {
        return byId.get(id);
    }

    /** Returns the sessions whose leases have expired, earliest deadline first. */
    List<LockSession> expired(long now, int limit) {
        return byDeadline.stream()
                .takeWhile(session -> session.deadline <= now)
                .limit(limit)
                .toList();
    }

    /** Returns the session whose lease expires first; null if there is no session. */
    @Nullable
    LockSession first() {
        return byDeadline.isEmpty() ? null : byDeadline.first();
    }

    boolean isFull() {
        return byId.size() >= MAX_SESSIONS;
    }

    /** Returns the sessions with a greater id, in order. */
    Collection<LockSession> after(UUID id) {
        return Collections.unmodifiableCollection(byId.tailMap(id, false).values());
    }

    Collection<LockSession> all() {
        return Collections.unmodifiableCollection(byId.values());
    }
}
