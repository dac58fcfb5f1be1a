package dev.huck.coordination.lock;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** All lock sessions, indexed by id and by lease deadline. */
final class Sessions {
    static final int MOST = 100_000;

    private final TreeMap<UUID, Session> byId = new TreeMap<>();
    private final TreeSet<Session> byDeadline = new TreeSet<>(Session.BY_DEADLINE);

    void add(Session session, long deadline) {
        byId.put(session.id, session);
        session.deadline = deadline;
        byDeadline.add(session);
    }

    void remove(Session session) {
        byId.remove(session.id);
        byDeadline.remove(session);
    }

    void extend(Session session, long deadline) {
        byDeadline.remove(session);
        session.deadline = deadline;
        byDeadline.add(session);
    }

    @Nullable
    Session find(UUID id) {
        return byId.get(id);
    }

    /** Returns the sessions whose leases have expired, earliest deadline first. */
    List<Session> due(long now, int most) {
        return byDeadline.stream()
                .takeWhile(session -> session.deadline <= now)
                .limit(most)
                .toList();
    }

    /** Returns the session whose lease expires first; null if there is no session. */
    @Nullable
    Session first() {
        return byDeadline.isEmpty() ? null : byDeadline.first();
    }

    boolean isFull() {
        return byId.size() >= MOST;
    }

    /** Returns all sessions, ordered by id. */
    Collection<Session> all() {
        return Collections.unmodifiableCollection(byId.values());
    }
}
