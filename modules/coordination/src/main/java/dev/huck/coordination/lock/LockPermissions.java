package dev.huck.coordination.lock;

import dev.huck.coordination.feature.SessionIdArgument;
import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;

/**
 * Applies a user's ACL key patterns to the commands that reach paths which they do not name: the lists, and the
 * commands that show or close a session. Runs while a command is routed, so the log is the same for all users.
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
                if (command.count() > 0 && command.count() <= 2 && command.is(0, "LIST") && !caller.mayUseAllKeys()) {
                    requireAllWithPrefix(caller, command.name(), command.count() == 1 ? "/" : command.string(1));
                }
            }
            case "session" -> {
                if (command.count() == 1 && command.is(0, "LIST") && !caller.mayUseAllKeys()) {
                    requireAllWithPrefix(caller, "lock", "/");
                } else if (command.count() == 2 && (command.is(0, "GET") || command.is(0, "CLOSE"))) {
                    requireClaimedPaths(caller, command, sessions);
                    requireKeys(caller, command, keys);
                }
            }
            default -> {}
        }
    }

    /** Also checks a longer prefix, because the right to {@code /shop} does not include {@code /shopping}. */
    private static void requireAllWithPrefix(Caller caller, String name, String prefix) {
        if (!may(caller, Command.of(name, "list", prefix)) || !may(caller, Command.of(name, "list", prefix + "*/*"))) {
            throw new CommandException("NOPERM this user may not run '" + name + "|list' on all paths that begin with "
                    + prefix + ": give it a prefix that a key pattern of the user covers, such as /shop/ for ~/shop/*");
        }
    }

    private static void requireClaimedPaths(Caller caller, Command command, LockSessionIndex sessions) {
        LockSession session = caller.mayUseAllKeys() ? null : sessions.find(SessionIdArgument.of(command, 1));
        if (session == null) {
            return;
        }
        boolean isRead = command.is(0, "GET");
        for (SynchronizationPrimitive primitive : session.claimedPrimitives()) {
            Command acquire = acquire(primitive);
            boolean mayRead = isRead && may(caller, Command.of(acquire.name(), "get", primitive.path));
            if (!mayRead && !may(caller, acquire)) {
                throw new CommandException("NOPERM this session holds or waits for a path that this user may not use");
            }
        }
    }

    private static void requireKeys(Caller caller, Command command, SessionKeys keys) {
        if (caller.mayUseAllKeys()) {
            return;
        }
        boolean isRead = command.is(0, "GET");
        for (String path : keys.paths(SessionIdArgument.of(command, 1))) {
            boolean mayRead = isRead && may(caller, Command.of("key", "get", path));
            if (!mayRead && !mayStore(caller, path)) {
                throw new CommandException("NOPERM this session has a key that this user may not use");
            }
        }
    }

    /** A user that could give a key to a session may also end that session, even without a right to delete keys. */
    private static boolean mayStore(Caller caller, String path) {
        return may(caller, Command.of("key", "put", path, ""))
                || may(caller, Command.of("blob", "put", path, ""))
                || may(caller, Command.of("create", "blob", path));
    }

    /** Returns a command that needs the same permissions as a claim on the primitive. */
    private static Command acquire(SynchronizationPrimitive primitive) {
        return switch (primitive.kind) {
            case LOCK -> Command.of("lock", "acquire", primitive.path);
            case ELECTION -> Command.of("election", "campaign", primitive.path, "");
            case SEMAPHORE -> Command.of("semaphore", "acquire", primitive.path);
            case BARRIER -> Command.of("barrier", "await", primitive.path, 1);
            case DOUBLE_BARRIER -> Command.of("barrier", "enter", primitive.path, 1);
        };
    }

    private static boolean may(Caller caller, Command command) {
        return caller.refusal(command) == null;
    }
}
