package dev.huck.coordination.lock;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.feature.SessionIdArgument;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Checks a limited user's right to a session for the commands that {@link WriteAcl} does not see. Runs while a command is routed. */
final class SessionPermissions {
    private final LockState locks;

    SessionPermissions(LockState locks) {
        this.locks = locks;
    }

    /** Checks {@code SESSION CLOSE} in a cluster whose log can't name the user yet, as far as this node knows the session. */
    void checkClose(Caller caller, Command command) {
        SessionUser user =
                caller.version() < CommandVersions.SESSION_OWNERS ? limitedUser(caller, command, "CLOSE") : null;
        LockSession session = user == null ? null : locks.sessions.find(SessionIdArgument.of(command, 1));
        if (user != null && session != null) {
            user.requireRightToPaths(session, locks.keys);
        }
    }

    /**
     * Routes {@code SESSION GET} of a user that may see only its own sessions. The read itself checks the owner, because this node may
     * not know the session yet.
     *
     * @return false for any other command or user
     */
    boolean routeGet(Applier applier, Command command) {
        SessionUser user = limitedUser(applier.caller(), command, "GET");
        if (user == null) {
            return false;
        }
        UUID id = SessionIdArgument.of(command, 1);
        applier.read(
                (context, same, reply) -> {
                    LockSession session = locks.findUnexpired(id);
                    if (session != null) {
                        user.requireOwnerOf(session);
                    }
                    reply.value(session == null ? null : new LockReplyFormatter(locks).sessionWithKeys(session));
                },
                command);
        return true;
    }

    /** Returns the caller's user if that user may not use all paths, and the command is a subcommand of {@code SESSION} with an id. */
    private static @Nullable SessionUser limitedUser(Caller caller, Command command, String subcommand) {
        boolean matches = command.name().equals("session") && command.count() == 2 && command.is(0, subcommand);
        String user = !matches || caller.mayUseAllKeys(command, "/") ? null : caller.limitedUser();
        return user == null ? null : SessionUser.of(user, other -> caller.refusal(other) == null);
    }
}
