package dev.huck.coordination.lock;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.feature.SessionIdArgument;
import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/**
 * Applies a user's ACL key patterns to the commands that reach paths which they do not name: the lists, and the
 * command that shows a session. Runs while a command is routed.
 */
final class LockPermissions {
    private LockPermissions() {}

    /**
     * Checks a command of any feature.
     *
     * @throws CommandException if the command would reach a path that the caller may not use
     */
    static void check(Caller caller, Command command, LockSessionIndex sessions, SessionKeys keys) {
        switch (command.name()) {
            case "lock", "election", "semaphore", "barrier" -> {
                if (command.count() > 0 && command.is(0, "LIST") && !caller.mayUseAllKeys()) {
                    requireAllWithPrefix(caller, command.name(), command.count() == 1 ? "/" : command.string(1));
                }
            }
            case "session" -> {
                if (command.count() == 1 && command.is(0, "LIST") && !caller.mayUseAllKeys()) {
                    if (!mayListAll(caller, "lock", "/")) {
                        throw new CommandException(
                                "NOPERM this user may not list the sessions, which needs the right to list all locks: use SESSION GET");
                    }
                } else if (command.count() == 2 && isUncheckedLater(caller, command)) {
                    requireSession(caller, command, sessions, keys);
                }
            }
            default -> {}
        }
    }

    /** Also checks a longer prefix, because the right to {@code /shop} does not include {@code /shopping}. */
    private static boolean mayListAll(Caller caller, String name, String prefix) {
        return may(caller, Command.of(name, "list", prefix)) && may(caller, Command.of(name, "list", prefix + "*/*"));
    }

    private static void requireAllWithPrefix(Caller caller, String name, String prefix) {
        if (!mayListAll(caller, name, prefix)) {
            throw new CommandException("NOPERM this user may not run '" + name + "|list' on all paths that begin with "
                    + prefix + ": give it a prefix that a key pattern of the user covers, such as /shop/ for ~/shop/*");
        }
    }

    /** Whether a session's subcommand gets no check by {@link SessionAcl} when it is applied. */
    private static boolean isUncheckedLater(Caller caller, Command command) {
        return command.is(0, "GET") || (command.is(0, "CLOSE") && caller.version() < CommandVersions.SESSION_OWNERS);
    }

    private static void requireSession(Caller caller, Command command, LockSessionIndex sessions, SessionKeys keys) {
        String user = caller.mayUseAllKeys() ? null : caller.limitedUser();
        LockSession session = user == null ? null : sessions.find(SessionIdArgument.of(command, 1));
        if (user != null && session != null) {
            SessionUser.of(user, other -> may(caller, other)).requireRightTo(session, keys, command.is(0, "GET"));
        }
    }

    private static boolean may(Caller caller, Command command) {
        return caller.refusal(command) == null;
    }
}
