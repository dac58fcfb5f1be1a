package dev.huck.runtime.user;

import dev.huck.common.Texts;
import dev.huck.runtime.logging.EngineLogger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Authenticates clients at this node: the cluster's ACL users, and any client that knows the password with which the
 * node was started. No log entry can disable that startup password, so a wrong ACL rule can't lock the operator out
 * permanently. Thread-safe.
 */
public final class Authenticator {
    /** Redis's error for a failed login, which does not reveal whether the name or the password was wrong. */
    static final String WRONG = "WRONGPASS invalid username-password pair or user is disabled.";

    /** The dummy hash with which an unknown user's password is compared, so that the check takes the usual time. */
    private static final List<String> DUMMY_HASHES = List.of("0".repeat(64));

    private static final Logger LOG = EngineLogger.of(Authenticator.class);

    /** The hashes of the startup password's accepted forms, the exact form first; empty without a password. */
    private final List<String> startupPasswordHashes;

    private final AclUser startupDefaultUser;
    private final Supplier<AclUserTable> users;
    private final LongSupplier clock;
    private final LongSupplier wall;
    private final long started;
    private final AclLog log;
    private final LoginThrottle throttle = new LoginThrottle();
    private volatile boolean isCaughtUp;
    private volatile UserFreshnessSource freshness = () -> UserFreshness.CURRENT;

    /**
     * @param password the password with which the node was started, if any
     * @param users returns the cluster's users, as this node knows them
     * @param clock monotonic nanoseconds
     * @param wall nanoseconds since the epoch
     */
    public Authenticator(
            Optional<String> password, Supplier<AclUserTable> users, LongSupplier clock, LongSupplier wall) {
        this(password, users, clock, wall, new AclLog());
    }

    /** Creates an authenticator that records denials in the given log, which the groups of a node share. */
    public Authenticator(
            Optional<String> password,
            Supplier<AclUserTable> users,
            LongSupplier clock,
            LongSupplier wall,
            AclLog log) {
        this.log = log;
        this.startupPasswordHashes = password.map(Authenticator::acceptedHashes).orElse(List.of());
        this.startupDefaultUser = startupPasswordHashes.isEmpty()
                ? AclUser.UNRESTRICTED
                : AclUser.unrestrictedWithPassword(startupPasswordHashes.get(0));
        this.users = users;
        this.clock = clock;
        this.wall = wall;
        this.started = clock.getAsLong();
    }

    /**
     * White space around a password is usually an accident of its file or variable. Existing clients may send that
     * white space, however, so both forms are accepted.
     */
    private static List<String> acceptedHashes(String password) {
        String trimmed = Texts.trimmed(password);
        if (trimmed.isEmpty() || trimmed.equals(password)) {
            return List.of(hash(password));
        }
        LOG.warn("the clients' password begins or ends with white space; clients may log in with or without it");
        return List.of(hash(password), hash(trimmed));
    }

    private static String hash(String password) {
        return PasswordHashes.hash(password.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the cluster's users, which include {@code default} only after that user has been changed. */
    public AclUserTable table() {
        return users.get();
    }

    /**
     * Records that the node has replayed the log it had before this start, so its users are at least as recent as
     * before the restart.
     */
    public void markCaughtUp() {
        isCaughtUp = true;
    }

    boolean isCaughtUp() {
        return isCaughtUp;
    }

    /** Sets the source of {@link #freshness}, before any client connects. */
    public void trackFreshness(UserFreshnessSource source) {
        freshness = source;
    }

    public UserFreshnessSource freshness() {
        return freshness;
    }

    /** Returns this node's log of denied commands and logins. */
    public AclLog log() {
        return log;
    }

    /** All users, as this node sees them, by name. */
    public SortedMap<String, AclUser> users() {
        SortedMap<String, AclUser> all = new TreeMap<>(users.get().users());
        all.putIfAbsent(AclUser.DEFAULT, startupDefaultUser);
        return all;
    }

    /** Returns the user with the given name; null if there is none. */
    public @Nullable AclUser user(String name) {
        return user(name, users.get());
    }

    @Nullable
    AclUser user(String name, AclUserTable in) {
        AclUser user = in.get(name);
        return user == null && name.equals(AclUser.DEFAULT) ? startupDefaultUser : user;
    }

    /** See {@link AclUserTable#isResultOf}. */
    public boolean isLatestChange(String name, List<String> rules) {
        return table().isResultOf(name, rules);
    }

    /** Returns the initial rules of a user that is not in the cluster's user table yet. */
    public List<String> initialRules(String name) {
        return name.equals(AclUser.DEFAULT) ? startupDefaultUser.rules() : List.of();
    }

    /** The result of a password check. */
    enum LoginOutcome {
        WRONG,
        /** The client is authenticated with the permissions of the named user. */
        USER,
        /** The client is authenticated by the node's startup password, with all permissions. */
        OWNER
    }

    /** Checks a password. The check takes as long for an unknown user as for a known user. */
    LoginOutcome check(String name, byte[] password) {
        String hash = PasswordHashes.hash(password);
        AclUser user = user(name);
        boolean matches = PasswordHashes.isOneOf(hash, user == null ? DUMMY_HASHES : user.passwords());
        if (name.equals(AclUser.DEFAULT) && PasswordHashes.isOneOf(hash, startupPasswordHashes)) {
            return LoginOutcome.OWNER;
        }
        return user != null && user.isOn() && (user.noPassword() || matches) ? LoginOutcome.USER : LoginOutcome.WRONG;
    }

    private long now() {
        return clock.getAsLong() - started;
    }

    /**
     * Returns the nanoseconds by which a login from this host is delayed; above {@link LoginThrottle#MAX_DELAY_NANOS} the login is
     * refused.
     */
    long delay(String host, String name) {
        return throttle.delay(LoginThrottle.bucket(host, name), now());
    }

    void recordFailedLogin(String host, String name, String commandName, String client, Supplier<String> description) {
        int place = LoginThrottle.bucket(host, name);
        throttle.recordFailure(place, now());
        log.add(AclDenial.Reason.AUTH, "toplevel", commandName, name, description, wallMillis());
        if (throttle.shouldLog(place, now())) {
            LOG.warn(
                    "client {} was refused: a wrong password for the user '{}', or there is none of that name. Others"
                            + " like it are only in ACL LOG for the next minute",
                    client,
                    Latin1Strings.printable(name));
        }
    }

    void recordDenial(AclDenial denial, boolean inTransaction, String name, Supplier<String> client) {
        log.add(denial.reason(), inTransaction ? "multi" : "toplevel", denial.object(), name, client, wallMillis());
    }

    /**
     * Logs a denial inside a script. Every node logs it, as no node knows the client's connection; but not while
     * replaying its log after a start.
     */
    public void recordScriptDenial(AclDenial denial, String name) {
        if (isCaughtUp) {
            log.add(denial.reason(), "lua", denial.object(), name, () -> "user=" + name, wallMillis());
        }
    }

    /** Returns this node's wall-clock time in milliseconds, as used in {@link AclLog.AclLogEntry}. */
    public long wallMillis() {
        return wall.getAsLong() / 1_000_000;
    }
}
