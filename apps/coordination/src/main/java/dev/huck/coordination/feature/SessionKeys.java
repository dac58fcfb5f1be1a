package dev.huck.coordination.feature;

import dev.huck.raft.api.WriteContext;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** The keys that belong to sessions, as the feature that keeps the sessions sees them. */
public interface SessionKeys {
    /** The maximum number of keys of one session, because one command deletes all of them. */
    int MAX_KEYS = 10_000;

    /** For a state machine without keys. */
    SessionKeys NONE = new SessionKeys() {
        @Override
        public Collection<String> paths(UUID session) {
            return List.of();
        }

        @Override
        public void deleteAll(UUID session, WriteContext context) {}
    };

    /**
     * Returns the keys of a session. Thread-safe.
     *
     * @param session the id of any session
     * @return the sorted paths, as an immutable collection
     */
    Collection<String> paths(UUID session);

    /**
     * Deletes the keys of a session that has ended.
     *
     * @param session the id of the session
     * @param context the command or tick that has ended the session
     */
    void deleteAll(UUID session, WriteContext context);
}
