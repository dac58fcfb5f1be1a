package dev.huck.coordination.lock;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * A user whose ACL key patterns do not cover all paths. It may use only the sessions that it has opened.
 *
 * @param name the user's name
 * @param may tells whether the user may run a command
 */
record SessionUser(String name, Predicate<Command> may) {
    private static final String NOT_OWNER = "NOPERM another user has opened this session: open your own";

    /** @param limitedUser the text from {@link Caller#limitedUser} */
    static SessionUser of(String limitedUser, Predicate<Command> may) {
        return new SessionUser(limitedUser.split(" ", 2)[0], may);
    }

    /** @throws CommandException if another user has opened the session */
    void requireOwnerOf(LockSession session) {
        if (!session.owner.equals(name)) {
            throw new CommandException(NOT_OWNER);
        }
    }

    /**
     * Checks this user's right to a session below {@link CommandVersions#STRICT_RIGHTS}, where the right to all its paths suffices.
     *
     * @throws CommandException if the user lacks the right
     */
    void requireRightToPaths(LockSession session, SessionKeys keys) {
        if (session.owner.equals(name)) {
            return;
        }
        List<SynchronizationPrimitive> claimed = session.claimedPrimitives();
        Collection<String> paths = keys.paths(session.id);
        if (!claimed.stream().allMatch(primitive -> may.test(acquire(primitive)))) {
            throw new CommandException("NOPERM this session holds or waits for a path that this user may not use");
        }
        if (!paths.stream().allMatch(this::mayStore)) {
            throw new CommandException("NOPERM this session has a key that this user may not use");
        }
        if (claimed.isEmpty() && paths.isEmpty() && !session.owner.equals(LockSession.NO_OWNER)) {
            throw new CommandException(NOT_OWNER);
        }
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
