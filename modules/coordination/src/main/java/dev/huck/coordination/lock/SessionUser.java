package dev.huck.coordination.lock;

import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * A user whose ACL key patterns do not cover all paths. It may use the sessions that it has opened, and the others if it
 * may use all their paths.
 *
 * @param name the user's name
 * @param may tells whether the user may run a command
 */
record SessionUser(String name, Predicate<Command> may) {
    /** @param limitedUser the text from {@link Caller#limitedUser} */
    static SessionUser of(String limitedUser, Predicate<Command> may) {
        return new SessionUser(limitedUser.split(" ", 2)[0], may);
    }

    /**
     * Checks this user's right to a session.
     *
     * @param isRead whether the session is only shown, for which the right to read its paths suffices
     * @throws CommandException if the user lacks the right
     */
    void requireRightTo(LockSession session, SessionKeys keys, boolean isRead) {
        if (session.owner.equals(name)) {
            return;
        }
        List<SynchronizationPrimitive> claimed = session.claimedPrimitives();
        Collection<String> paths = keys.paths(session.id);
        if (!claimed.stream().allMatch(primitive -> mayUse(primitive, isRead))) {
            throw new CommandException("NOPERM this session holds or waits for a path that this user may not use");
        }
        if (!paths.stream().allMatch(path -> mayStore(path) || (isRead && may.test(Command.of("key", "get", path))))) {
            throw new CommandException("NOPERM this session has a key that this user may not use");
        }
        if (!isRead && claimed.isEmpty() && paths.isEmpty() && !session.owner.equals(LockSession.NO_OWNER)) {
            throw new CommandException("NOPERM another user has opened this session: open your own");
        }
    }

    private boolean mayUse(SynchronizationPrimitive primitive, boolean isRead) {
        Command acquire = acquire(primitive);
        return may.test(acquire) || (isRead && may.test(Command.of(acquire.name(), "get", primitive.path)));
    }

    /** A user that could give a key to a session may also end that session, even without a right to delete keys. */
    private boolean mayStore(String path) {
        return may.test(Command.of("key", "put", path, ""))
                || may.test(Command.of("blob", "put", path, ""))
                || may.test(Command.of("create", "blob", path));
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
}
