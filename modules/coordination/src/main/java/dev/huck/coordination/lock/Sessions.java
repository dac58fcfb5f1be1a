package dev.huck.coordination.lock;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** All sessions, by id and by the end of their leases. */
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

    /** @return those whose leases have ended, the first to end first */
    List<Session> due(long now, int most) {
        return byDeadline.stream()
                .takeWhile(session -> session.deadline <= now)
                .limit(most)
                .toList();
    }

    /** @return the one whose lease ends first; null if there is none */
    @Nullable
    Session first() {
        return byDeadline.isEmpty() ? null : byDeadline.first();
    }

    boolean isFull() {
        return byId.size() >= MOST;
    }

    /** @return in order of their ids */
    Collection<Session> all() {
        return Collections.unmodifiableCollection(byId.values());
    }
}
