package dev.huck.raft.core.machine;

import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.session.CommandId;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the blocking commands of this node's clients that may still pop an element although their reply can't be
 * delivered. A blocked command is identified by its log position, and a command that has not run yet by its origin.
 * State machine thread only.
 */
public final class Orphans {
    /**
     * The oldest commands are evicted beyond this limit. Most orphaned commands are cancelled before they pop anything,
     * and would otherwise stay forever.
     */
    private static final int MOST = 1 << 15;

    private final Set<Object> known = new LinkedHashSet<>();

    public void add(CommandId waiting) {
        remember(waiting);
    }

    public void add(Origin sent) {
        remember(sent);
    }

    private void remember(Object command) {
        if (known.add(command) && known.size() > MOST) {
            known.remove(known.iterator().next());
        }
    }

    /**
     * Removes a blocked command, and returns whether it was orphaned. The removal prevents a second push-back when a
     * rebuilt state machine runs the command again.
     */
    public boolean remove(CommandId waiting) {
        return known.remove(waiting);
    }

    /** Removes a command that runs for the first time, and returns whether it was orphaned. */
    public boolean remove(@Nullable Origin sent) {
        return sent != null && known.remove(sent);
    }
}
