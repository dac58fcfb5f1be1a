package dev.huck.runtime.blocking;

import dev.huck.runtime.entry.CommandOrigin;
import dev.huck.runtime.entry.CommandPosition;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the blocking commands of this node's clients that may still pop an element although their reply can't be
 * delivered. A blocked command is identified by its log position, and a command that has not run yet by its origin.
 * State machine thread only.
 */
public final class OrphanedBlockingCommands {
    /**
     * The oldest commands are evicted beyond this limit. Most orphaned commands are cancelled before they pop anything,
     * and would otherwise stay forever.
     */
    private static final int MAX_ORPHANS = 1 << 15;

    private final Set<Object> known = new LinkedHashSet<>();

    public void add(CommandPosition blocked) {
        remember(blocked);
    }

    public void add(CommandOrigin origin) {
        remember(origin);
    }

    private void remember(Object command) {
        if (known.add(command) && known.size() > MAX_ORPHANS) {
            known.remove(known.iterator().next());
        }
    }

    /**
     * Removes a blocked command, and returns whether it was orphaned. The removal prevents a second push-back when a
     * rebuilt state machine runs the command again.
     */
    public boolean remove(CommandPosition blocked) {
        return known.remove(blocked);
    }

    /** Removes a command that runs for the first time, and returns whether it was orphaned. */
    public boolean remove(@Nullable CommandOrigin origin) {
        return origin != null && known.remove(origin);
    }
}
