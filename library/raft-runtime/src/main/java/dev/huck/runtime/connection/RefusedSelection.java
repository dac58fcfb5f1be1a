package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.runtime.entry.SessionTag;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a client's choice of a database or a group was refused. Clients often go on without reading that reply, and their
 * commands would then reach other data. A router does the same for the refusals that only it sees. Connection's thread only.
 */
public final class RefusedSelection {
    public static final String GROUP_ERROR =
            "ERR not done: this connection's choice of a group or namespace was refused;"
                    + " choose one again, or send RESET";
    private static final String DATABASE_ERROR =
            "ERR not done: this connection's choice of a database was refused; send a valid SELECT, or RESET";

    private boolean isDatabaseRefused;
    private boolean isGroupRefused;
    /** Whether a login that named a group has failed. Unlike a refused command, any successful login replaces it. */
    private boolean isLoginRefused;

    RefusedSelection() {}

    /** Whether a command of the default group's channel reaches the selected group, or may do so. */
    public static boolean concernsGroup(Command command, CommandLookup lookup) {
        if (!lookup.isFound()) {
            return lookup.translation() == null;
        }
        boolean concernsNode = command.name().equals("acl")
                || (command.name().equals("raft") && command.count() > 0 && command.is(0, "group"));
        return !concernsNode && !StatusCommands.include(lookup);
    }

    boolean exists() {
        return isDatabaseRefused || isGroupRefused || isLoginRefused;
    }

    void setDatabaseRefused(boolean isRefused) {
        isDatabaseRefused = isRefused;
    }

    void setGroupRefused(boolean isRefused) {
        isGroupRefused = isRefused;
        isLoginRefused = false;
    }

    void setLoginRefused(boolean isRefused) {
        isLoginRefused = isRefused;
    }

    /** Returns the error for a command that would reach data that the client has not chosen; otherwise null. */
    @Nullable
    String refusal(Command command, CommandLookup lookup) {
        if (!exists() || !concernsGroup(command, lookup)) {
            return null;
        }
        if (isGroupRefused || isLoginRefused) {
            return GROUP_ERROR;
        }
        return SessionTag.isTagged(command) || !lookup.isFound() ? DATABASE_ERROR : null;
    }
}
