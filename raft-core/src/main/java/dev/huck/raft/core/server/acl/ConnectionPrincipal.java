package dev.huck.raft.core.server.acl;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ACL user of one connection, and the checks of that user's permissions. Used only on the connection's thread,
 * unless stated otherwise.
 */
public final class ConnectionPrincipal {
    private static final String NOAUTH_ERROR = "NOAUTH Authentication required.";
    private static final String NO_PASSWORD_ERROR =
            "ERR AUTH <password> called without any password configured for the default"
                    + " user. Are you sure your configuration is correct?";

    private final Authenticator authenticator;
    private final String group;
    private final String remote;
    private final Supplier<String> description;
    private final String host;

    /** The name of the connection's user. May be read on any thread. */
    private volatile String name = AclUser.DEFAULT;
    /** Whether the client logged in with the node's startup password. May be read on any thread. */
    private volatile boolean usedStartupPassword;

    /** The user as of the login or the last call of {@link #hasLostGroup}. May be used on any thread. */
    private volatile @Nullable AclUser lastCheckedUser;

    private boolean hasLoggedIn;
    private long delay;

    // The user table from which the cached user and its permissions were taken.
    private AclUserTable cachedTable;
    private @Nullable AclUser user;
    private boolean hasAllPermissions;
    /** Whether the connection's user is {@code default} and needs no password, as is the case initially. */
    private boolean needsNoPassword;

    /**
     * Creates the principal of a new connection, which starts as the user {@code default}.
     *
     * @param group the group whose commands are checked
     * @param remote the client's host:port
     * @param description supplies the description of the client for {@code ACL LOG}
     */
    public ConnectionPrincipal(Authenticator authenticator, String group, String remote, Supplier<String> description) {
        this.authenticator = authenticator;
        this.group = group;
        this.remote = remote;
        this.description = description;
        this.host = remote.substring(0, Math.max(0, remote.lastIndexOf(':')));
        this.cachedTable = authenticator.table();
        resolveUser();
        lastCheckedUser = user;
        latchPasswordlessLogin();
    }

    /**
     * A client that needed no password stays authenticated when a password is set later, as in Redis; but not if this
     * node was still replaying its log and had not seen the password yet.
     */
    private void latchPasswordlessLogin() {
        hasLoggedIn = needsNoPassword && authenticator.isCaughtUp();
    }

    /** Returns a copy with the same user and permissions, for another thread that acts for this connection. */
    public ConnectionPrincipal copy() {
        return copyFor(group);
    }

    /** Like {@link #copy}, for the commands of the given group. */
    public ConnectionPrincipal copyFor(String otherGroup) {
        ConnectionPrincipal copy = new ConnectionPrincipal(authenticator, otherGroup, remote, description);
        copy.switchUser(name, usedStartupPassword, hasLoggedIn);
        return copy;
    }

    /**
     * The outcome of a connection's last login.
     *
     * @param user the user's name
     * @param usedStartupPassword whether the client has all permissions, because it knew the node's startup password
     * @param hasLoggedIn whether the client is authenticated as the user
     */
    public record Login(String user, boolean usedStartupPassword, boolean hasLoggedIn) {}

    public Login currentLogin() {
        return new Login(name, usedStartupPassword, hasLoggedIn);
    }

    /** Adopts a login that was checked for the same client, on this or another node. */
    public void restore(Login login) {
        switchUser(login.user(), login.usedStartupPassword(), login.hasLoggedIn());
    }

    private void resolveUser() {
        user = authenticator.user(name, cachedTable);
        hasAllPermissions = usedStartupPassword || (user != null && user.hasAllPermissions());
        needsNoPassword = name.equals(AclUser.DEFAULT) && user != null && user.isOn() && user.noPassword();
    }

    private void update() {
        AclUserTable newest = authenticator.table();
        if (!newest.isSame(cachedTable)) {
            cachedTable = newest;
            resolveUser();
        }
    }

    /** Returns the name of the connection's user. Thread-safe. */
    public String name() {
        return name;
    }

    /** Whether the client is authenticated and may send commands. */
    public boolean isAuthenticated() {
        update();
        return needsNoPassword || usedStartupPassword || (hasLoggedIn && user != null);
    }

    /** Whether the client has all permissions, so that its commands need no ACL check. */
    public boolean hasAllPermissions() {
        update();
        return hasAllPermissions && (needsNoPassword || usedStartupPassword || hasLoggedIn);
    }

    /** Whether the connection's user is not restricted by key patterns. */
    public boolean mayUseAllKeys() {
        return hasAllPermissions()
                || (user != null
                        && user.root().allKeys()
                        && user.root().groups().allows(group));
    }

    /** Returns the connection's user if group rules restrict that user; otherwise null. */
    public @Nullable AclUser userWithGroupRules() {
        return hasAllPermissions() || user == null || !user.hasGroupRules() ? null : user;
    }

    /**
     * Returns the user for a log entry. Only the log of the default group has the users, so for another group the name is
     * followed by the rules that apply there, as in a line of {@link AclUserTable#of}.
     */
    public String describeForLog() {
        update();
        return user == null || group.equals(Groups.DEFAULT) ? name : name + " " + user.permissionsIn(group);
    }

    /**
     * Authenticates the connection as a user.
     *
     * @param as the user's name; null if only a password was given
     * @param password the password as the client sent it
     * @param commandName the name of the command that attempts the login, for {@code ACL LOG}
     * @return null on success; otherwise the error. In both cases the reply must be delayed by {@link #takeDelay}
     */
    public @Nullable String login(@Nullable String as, byte[] password, String commandName) {
        String wanted = as == null ? AclUser.DEFAULT : as;
        long before = authenticator.delay(host, wanted);
        if (before > LoginThrottle.MAX_DELAY_NANOS) {
            return "BUSY too many wrong passwords for this user came from your address; try again in a few seconds";
        }
        Authenticator.LoginOutcome outcome = authenticator.check(wanted, password);
        AclUser known = authenticator.user(wanted);
        if (as == null && outcome == Authenticator.LoginOutcome.USER && known != null && known.noPassword()) {
            return NO_PASSWORD_ERROR;
        }
        if (outcome == Authenticator.LoginOutcome.WRONG) {
            authenticator.recordFailedLogin(host, wanted, commandName, remote, description);
        }
        delay = Math.max(before, authenticator.delay(host, wanted));
        if (outcome == Authenticator.LoginOutcome.WRONG) {
            return Authenticator.WRONG;
        }
        switchUser(wanted, outcome == Authenticator.LoginOutcome.OWNER, true);
        return null;
    }

    /** Returns and clears the nanoseconds by which the reply to the last login must be delayed. */
    public long takeDelay() {
        long taken = delay;
        delay = 0;
        return taken;
    }

    /** Resets the connection's user to {@code default}. */
    public void logout() {
        switchUser(AclUser.DEFAULT, false, false);
        latchPasswordlessLogin();
    }

    private void switchUser(String userName, boolean asOwner, boolean in) {
        name = userName;
        usedStartupPassword = asOwner;
        hasLoggedIn = in;
        cachedTable = authenticator.table();
        resolveUser();
        lastCheckedUser = user;
    }

    /**
     * Checks whether the client may run a command, and records a denial in {@code ACL LOG}.
     *
     * @param spec the command's specification; null if the state machine declares none
     * @param scope the groups that the command concerns
     * @param inTransaction tells whether the command is part of a transaction; called only on a denial
     * @return the error; null if the command is allowed
     */
    public @Nullable String refusal(
            @Nullable CommandSpec spec, Command command, AclScope scope, BooleanSupplier inTransaction) {
        if (spec != null && spec.flags().contains("no_auth")) {
            return null;
        }
        if (!isAuthenticated()) {
            return NOAUTH_ERROR;
        }
        AclDenial denial = check(spec, command, scope);
        if (denial == null) {
            return null;
        }
        authenticator.recordDenial(denial, inTransaction.getAsBoolean(), name, description);
        return denial.error();
    }

    private @Nullable AclDenial check(@Nullable CommandSpec spec, Command command, AclScope scope) {
        AclUser present = user;
        return hasAllPermissions || present == null ? null : present.check(spec, command, scope);
    }

    /** Whether the connection's user has been deleted. Thread-safe. */
    public boolean isUserDeleted() {
        return !usedStartupPassword && authenticator.user(name) == null;
    }

    /** Whether the user has lost all permissions in a group since the login or the last call. Thread-safe. */
    public boolean hasLostGroup(String selected) {
        AclUser before = lastCheckedUser;
        AclUser present = authenticator.user(name);
        lastCheckedUser = present;
        return !usedStartupPassword
                && before != null
                && present != null
                && before.mayUseGroup(selected)
                && !present.mayUseGroup(selected);
    }

    /** Whether the client may stay subscribed to a channel or a channel pattern. Thread-safe. */
    public boolean maySubscribe(byte[] channel, boolean isPattern) {
        AclUser present = authenticator.user(name);
        return usedStartupPassword || (present != null && present.maySubscribe(group, channel, isPattern));
    }

    /** Whether the user is currently permitted to read a key. Thread-safe. */
    public boolean mayReadKey(byte[] key) {
        AclUser present = authenticator.user(name);
        return usedStartupPassword || (present != null && present.mayReadKey(group, key));
    }
}
