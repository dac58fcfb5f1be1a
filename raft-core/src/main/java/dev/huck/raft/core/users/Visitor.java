package dev.huck.raft.core.users;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ACL user of one connection, and the checks of that user's permissions. Used only on the connection's thread,
 * unless stated otherwise.
 */
public final class Visitor {
    private static final String NOT_IN = "NOAUTH Authentication required.";
    private static final String NO_PASSWORD =
            "ERR AUTH <password> called without any password configured for the default"
                    + " user. Are you sure your configuration is correct?";

    private final Door door;
    private final String remote;
    private final Supplier<String> description;
    private final String host;

    /** The name of the connection's user. May be read on any thread. */
    private volatile String name = User.DEFAULT;
    /** Whether the client logged in with the node's startup password. May be read on any thread. */
    private volatile boolean isOwner;

    private boolean hasLoggedIn;
    private long delay;

    // The user table from which the cached user and its permissions were taken.
    private UserTable seen;
    private @Nullable User user;
    private boolean mayAll;
    /** Whether the connection's user is {@code default} and needs no password, as is the case initially. */
    private boolean isOpen;

    /**
     * Creates the principal of a new connection, which starts as the user {@code default}.
     *
     * @param remote the client's host:port
     * @param description supplies the description of the client for {@code ACL LOG}
     */
    public Visitor(Door door, String remote, Supplier<String> description) {
        this.door = door;
        this.remote = remote;
        this.description = description;
        this.host = remote.substring(0, Math.max(0, remote.lastIndexOf(':')));
        this.seen = door.table();
        look();
        stayIn();
    }

    /**
     * A client that needed no password stays authenticated when a password is set later, as in Redis; but not if this
     * node was still replaying its log and had not seen the password yet.
     */
    private void stayIn() {
        hasLoggedIn = isOpen && door.isSettled();
    }

    /** Returns a copy with the same user and permissions, for another thread that acts for this connection. */
    public Visitor copy() {
        Visitor copy = new Visitor(door, remote, description);
        copy.become(name, isOwner, hasLoggedIn);
        return copy;
    }

    private void look() {
        user = door.user(name, seen);
        mayAll = isOwner || (user != null && user.mayAll());
        isOpen = name.equals(User.DEFAULT) && user != null && user.isOn() && user.noPassword();
    }

    private void update() {
        UserTable newest = door.table();
        if (!newest.isSame(seen)) {
            seen = newest;
            look();
        }
    }

    /** Returns the name of the connection's user. Thread-safe. */
    public String name() {
        return name;
    }

    /** Whether the client is authenticated and may send commands. */
    public boolean isIn() {
        update();
        return isOpen || isOwner || (hasLoggedIn && user != null);
    }

    /** Whether the client has all permissions, so that its commands need no ACL check. */
    public boolean mayAll() {
        update();
        return mayAll && (isOpen || isOwner || hasLoggedIn);
    }

    /**
     * Authenticates the connection as a user.
     *
     * @param as the user's name; null if only a password was given
     * @param password the password as the client sent it
     * @param by the name of the command that attempts the login, for {@code ACL LOG}
     * @return null on success; otherwise the error. In both cases the reply must be delayed by {@link #takeDelay}
     */
    public @Nullable String login(@Nullable String as, byte[] password, String by) {
        String wanted = as == null ? User.DEFAULT : as;
        long before = door.delay(host, wanted);
        if (before > Guesses.LONGEST) {
            return "BUSY too many wrong passwords for this user came from your address; try again in a few seconds";
        }
        Door.Outcome outcome = door.check(wanted, password);
        User known = door.user(wanted);
        if (as == null && outcome == Door.Outcome.USER && known != null && known.noPassword()) {
            return NO_PASSWORD;
        }
        if (outcome == Door.Outcome.WRONG) {
            door.refused(host, wanted, by, remote, description);
        }
        delay = Math.max(before, door.delay(host, wanted));
        if (outcome == Door.Outcome.WRONG) {
            return Door.WRONG;
        }
        become(wanted, outcome == Door.Outcome.OWNER, true);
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
        become(User.DEFAULT, false, false);
        stayIn();
    }

    private void become(String whom, boolean asOwner, boolean in) {
        name = whom;
        isOwner = asOwner;
        hasLoggedIn = in;
        seen = door.table();
        look();
    }

    /**
     * Checks whether the client may run a command, and records a denial in {@code ACL LOG}.
     *
     * @param spec the command's specification; null if the state machine declares none
     * @param isCarried tells whether the command is part of a transaction; called only on a denial
     * @return the error; null if the command is allowed
     */
    public @Nullable String refusal(@Nullable CommandSpec spec, Command command, BooleanSupplier isCarried) {
        if (spec != null && spec.flags().contains("no_auth")) {
            return null;
        }
        if (!isIn()) {
            return NOT_IN;
        }
        Denial denial = check(spec, command);
        if (denial == null) {
            return null;
        }
        door.denied(denial, isCarried.getAsBoolean(), name, description);
        return denial.error();
    }

    private @Nullable Denial check(@Nullable CommandSpec spec, Command command) {
        User present = user;
        return mayAll || present == null ? null : present.check(spec, command);
    }

    /** Whether the connection's user has been deleted. Thread-safe. */
    public boolean isExpelled() {
        return !isOwner && door.user(name) == null;
    }

    /** Whether the client may stay subscribed to a channel or a channel pattern. Thread-safe. */
    public boolean mayHear(byte[] channel, boolean isPattern) {
        User present = door.user(name);
        return isOwner || (present != null && present.mayHear(channel, isPattern));
    }
}
