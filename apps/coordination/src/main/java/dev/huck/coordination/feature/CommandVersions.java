package dev.huck.coordination.feature;

import dev.huck.raft.api.Caller;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.VersionRange;

/**
 * The command versions of the coordinator, for rolling upgrades. A write that older nodes lack is refused before it is
 * proposed, so the log never has a command that nodes would answer differently.
 */
public final class CommandVersions {
    /** The version that adds the keys of sessions, {@code KEY REFRESH}, and format 2 of the tree's snapshot. */
    public static final int SESSION_KEYS = 2;

    /** The version that checks the right to a session when a write is applied, and adds format 2 of the locks' snapshot. */
    public static final int SESSION_OWNERS = 3;

    /** The version that grants no locks for a while after a restore, and adds format 3 of the locks' snapshot. */
    public static final int GRANT_HOLD = 4;

    /** The version in which a deletion needs the right to each key that it deletes, and only its owner may use a session. It also adds quotas and {@code TRIM-HISTORY}. */
    public static final int STRICT_RIGHTS = 5;

    /** The versions that this build supports. */
    public static final VersionRange SUPPORTED = new VersionRange(1, STRICT_RIGHTS);

    private CommandVersions() {}

    /**
     * Refuses a command unless the cluster is known to use a version.
     *
     * @param caller the client that sent the command
     * @param version the first version that has the command and its options
     * @throws CommandException if the cluster may use an earlier version
     */
    public static void require(Caller caller, int version) {
        // The error asks for a retry, because a new cluster or a starting node also reports an earlier version.
        if (caller.version() < version) {
            throw new CommandException("BUSY nothing was done: this node has just started, or some nodes are older and"
                    + " lack this command or an option of it. Try again, and update all nodes if this error stays");
        }
    }
}
