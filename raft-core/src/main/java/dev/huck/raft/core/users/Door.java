package dev.huck.raft.core.users;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates clients at this node: the cluster's ACL users, and any client that knows the password with which the
 * node was started. No log entry can disable that startup password, so a wrong ACL rule can't lock the operator out
 * permanently. Thread-safe.
 */
public final class Door {
    /** Redis's error for a failed login, which does not reveal whether the name or the password was wrong. */
    static final String WRONG = "WRONGPASS invalid username-password pair or user is disabled.";

    /** The dummy hash with which an unknown user's password is compared, so that the check takes the usual time. */
    private static final List<String> NOBODYS = List.of("0".repeat(64));

    private static final Logger LOG = LoggerFactory.getLogger(Door.class);

    private final @Nullable String ownHash;
    private final User ownDefault;
    private final Supplier<UserTable> users;
    private final LongSupplier clock;
    private final LongSupplier wall;
    private final long started;
    private final AccessLog log = new AccessLog();
    private final Guesses guesses = new Guesses();
    private volatile boolean isSettled;

    /**
     * @param password the password with which the node was started, if any
     * @param users returns the cluster's users, as this node knows them
     * @param clock monotonic nanoseconds
     * @param wall nanoseconds since the epoch
     */
    public Door(Optional<String> password, Supplier<UserTable> users, LongSupplier clock, LongSupplier wall) {
        this.ownHash = password.map(text -> Passwords.hash(Words.bytes(Words.of(text))))
                .orElse(null);
        this.ownDefault = ownHash == null ? User.OPEN : User.allowedAll(ownHash);
        this.users = users;
        this.clock = clock;
        this.wall = wall;
        this.started = clock.getAsLong();
    }

    UserTable table() {
        return users.get();
    }

    /**
     * Records that the node has replayed the log it had before this start, so its users are at least as recent as
     * before the restart.
     */
    public void settle() {
        isSettled = true;
    }

    boolean isSettled() {
        return isSettled;
    }

    /** Returns this node's log of denied commands and logins. */
    public AccessLog log() {
        return log;
    }

    /** All users, as this node sees them, by name. */
    public SortedMap<String, User> users() {
        SortedMap<String, User> all = new TreeMap<>(users.get().users());
        all.putIfAbsent(User.DEFAULT, ownDefault);
        return all;
    }

    /** Returns the user with the given name; null if there is none. */
    public @Nullable User user(String name) {
        return user(name, users.get());
    }

    @Nullable
    User user(String name, UserTable in) {
        User user = in.get(name);
        return user == null && name.equals(User.DEFAULT) ? ownDefault : user;
    }

    /** Returns the initial rules of a user that is not in the cluster's user table yet. */
    public List<String> base(String name) {
        return name.equals(User.DEFAULT) ? ownDefault.rules() : List.of();
    }

    /** The result of a password check. */
    enum Outcome {
        WRONG,
        /** The client is authenticated with the permissions of the named user. */
        USER,
        /** The client is authenticated by the node's startup password, with all permissions. */
        OWNER
    }

    /** Checks a password. The check takes as long for an unknown user as for a known user. */
    Outcome check(String name, byte[] password) {
        String hash = Passwords.hash(password);
        User user = user(name);
        boolean fits = Passwords.isOneOf(hash, user == null ? NOBODYS : user.passwords());
        if (ownHash != null && name.equals(User.DEFAULT) && Passwords.isOneOf(hash, List.of(ownHash))) {
            return Outcome.OWNER;
        }
        return user != null && user.isOn() && (user.noPassword() || fits) ? Outcome.USER : Outcome.WRONG;
    }

    private long now() {
        return clock.getAsLong() - started;
    }

    /**
     * Returns the nanoseconds by which a login from this host is delayed; above {@link Guesses#LONGEST} the login is
     * refused.
     */
    long delay(String host, String name) {
        return guesses.delay(Guesses.place(host, name), now());
    }

    void refused(String host, String name, String by, String client, Supplier<String> description) {
        int place = Guesses.place(host, name);
        guesses.wrong(place, now());
        log.add(Denial.Reason.AUTH, "toplevel", by, name, description, wallMillis());
        if (guesses.isNews(place, now())) {
            LOG.warn(
                    "client {} was refused: a wrong password for the user '{}', or there is none of that name. Others"
                            + " like it are only in ACL LOG for the next minute",
                    client,
                    Words.printable(name));
        }
    }

    void denied(Denial denial, boolean isCarried, String name, Supplier<String> client) {
        log.add(denial.reason(), isCarried ? "multi" : "toplevel", denial.object(), name, client, wallMillis());
    }

    /**
     * Logs a denial inside a script. Every node logs it, as no node knows the client's connection; but not while
     * replaying its log after a start.
     */
    public void deniedInScript(Denial denial, String name) {
        if (isSettled) {
            log.add(denial.reason(), "lua", denial.object(), name, () -> "user=" + name, wallMillis());
        }
    }

    /** Returns this node's wall-clock time in milliseconds, as used in {@link AccessLog.Event}. */
    public long wallMillis() {
        return wall.getAsLong() / 1_000_000;
    }
}
