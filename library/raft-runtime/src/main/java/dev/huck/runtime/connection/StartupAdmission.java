package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.runtime.user.ConnectionPrincipal;
import dev.huck.runtime.user.UserFreshness;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the commands of a client that has connected before the node knew the cluster's users, and checks that client's login
 * again once the node knows them. Connection's thread only.
 */
final class StartupAdmission {
    private static final String REVOKED_ERROR = "NOAUTH the login was checked with outdated users; connect again";

    private final SharedConnectionContext context;

    private final Consumer<ConnectionPrincipal> setPrincipal;
    private boolean isComplete;
    private boolean isRevoked;
    /** The password of the last login, until that login is confirmed. */
    private byte @Nullable [] password;

    private OptionalLong waitingSince = OptionalLong.empty();

    /**
     * @param isTrusted whether the client has all permissions
     * @param setPrincipal replaces the client's user
     */
    StartupAdmission(SharedConnectionContext context, boolean isTrusted, Consumer<ConnectionPrincipal> setPrincipal) {
        this.context = context;
        this.setPrincipal = setPrincipal;
        this.isComplete = isTrusted;
    }

    /** Whether the client's commands need no further check here. */
    boolean isComplete() {
        return isComplete;
    }

    /** Notes a successful login. */
    void onLogin(byte[] given) {
        password = isComplete ? null : given.clone();
    }

    void onLogout() {
        password = null;
    }

    /** Returns why the client must not run a command now; null if the client's permissions decide. */
    @Nullable
    String refusal(Command command, @Nullable ConnectionPrincipal user) {
        if (isComplete || user == null) {
            return null;
        }
        UserFreshness freshness = context.authenticator().freshness().get();
        if (freshness == UserFreshness.CURRENT) {
            confirm(user);
            return isRevoked ? REVOKED_ERROR : null;
        }
        boolean isUnchecked = freshness == UserFreshness.UNKNOWN
                && user.isAuthenticated()
                && !user.login().usedStartupPassword()
                && !StatusCommands.include(context.commands().lookUp(command));
        return isUnchecked ? context.authenticator().freshness().refusal() : null;
    }

    private void confirm(ConnectionPrincipal user) {
        byte[] given = password;
        if (given == null) {
            // From now on, the client is treated like one that has just connected.
            setPrincipal.accept(user.login().hasLoggedIn() ? user : user.loggedOut());
        }
        isRevoked |= given != null && !user.acceptsPassword(given);
        isComplete = !isRevoked;
        password = null;
    }

    /** Whether the client's login has turned out to be wrong. The client is then disconnected. */
    boolean isRevoked() {
        return isRevoked;
    }

    /** Whether a command that would be refused now should wait, because the node may soon know the users. */
    boolean mustWait(Command command, @Nullable ConnectionPrincipal user) {
        if (refusal(command, user) == null || isRevoked) {
            return false;
        }
        long now = context.clock().getAsLong();
        waitingSince = OptionalLong.of(waitingSince.orElse(now));
        return now - waitingSince.getAsLong()
                < context.authenticator().freshness().waitNanos();
    }
}
