package dev.huck.coordination.tree.state;

import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The paths of the items that belong to sessions. Immutable.
 *
 * @param bySession the paths of each session that has any
 */
public record SessionKeyIndex(TreePMap<UUID, TreePSet<String>> bySession) {
    static final SessionKeyIndex EMPTY = new SessionKeyIndex(TreePMap.empty());

    /** Returns the sorted paths of a session. */
    public Set<String> paths(UUID session) {
        return bySession.getOrDefault(session, TreePSet.empty());
    }

    /** Returns the index after a path has changed its owner; null stands for no session. */
    SessionKeyIndex move(String path, @Nullable UUID from, @Nullable UUID to) {
        if (Objects.equals(from, to)) {
            return this;
        }
        TreePMap<UUID, TreePSet<String>> changed = bySession;
        if (from != null) {
            TreePSet<String> left = changed.getOrDefault(from, TreePSet.empty()).minus(path);
            changed = left.isEmpty() ? changed.minus(from) : changed.plus(from, left);
        }
        if (to != null) {
            changed =
                    changed.plus(to, changed.getOrDefault(to, TreePSet.empty()).plus(path));
        }
        return new SessionKeyIndex(changed);
    }
}
