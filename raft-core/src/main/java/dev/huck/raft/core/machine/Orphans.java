package dev.huck.raft.core.machine;

import dev.huck.raft.core.entry.Origin;
import dev.huck.raft.core.session.CommandId;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Commands of this node's clients that may still take something, although their reply will reach nobody. Each is known by its place
 * in the log if it waits there, and else by its origin. Machine stage only.
 */
public final class Orphans {
    /** Most are cancelled before they take anything, and stay here. The oldest are forgotten. */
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

    /** Returns whether the command was one. It is forgotten, as a machine that is rebuilt runs it again. */
    public boolean remove(CommandId waiting) {
        return known.remove(waiting);
    }

    /** The same for a command that runs for the first time. */
    public boolean remove(@Nullable Origin sent) {
        return sent != null && known.remove(sent);
    }
}
