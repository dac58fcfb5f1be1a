package dev.huck.coordination.lock;

import dev.huck.coordination.feature.CommandVersions;
import dev.huck.coordination.feature.CoordinatorFeature;
import dev.huck.coordination.feature.SessionKeys;
import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.WriteContext;
import java.io.DataInput;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;

/** The feature that provides locks, elections, semaphores and barriers, and the sessions that hold them. */
public final class LockFeature implements CoordinatorFeature {
    /** The name of the command that suspends new grants. */
    public static final String HOLD_GRANTS = "hold-grants";

    /** The longest time to live of a session. */
    public static final Duration MAX_TTL = Duration.ofSeconds(LockArguments.MAX_TTL_SECONDS);

    /** The maximum number of leases that expire in one step, so that other commands are not delayed for long. */
    static final int MAX_EXPIRED_PER_BATCH = 1_000;

    final LockWakeupTopics topics = new LockWakeupTopics();
    final LockState locks;
    /** The usual memory of a session, a lock or a claim. */
    private static final int BYTES_PER_RECORD = 512;

    private final ImplicitLockSessionAssigner implicitSessions;
    private final SessionPermissions permissions;

    /**
     * Creates the feature with random ids for implicit sessions.
     *
     * @param keys the keys that are deleted when their sessions end
     */
    public LockFeature(SessionKeys keys) {
        this(keys, UUID::randomUUID);
    }

    /**
     * Creates the feature with given session ids, for reproducible tests.
     *
     * @param ids supplies the ids of implicit sessions; may be called on any thread
     */
    LockFeature(SessionKeys keys, Supplier<UUID> ids) {
        this.locks = new LockState(topics, keys);
        this.permissions = new SessionPermissions(locks);
        this.implicitSessions = new ImplicitLockSessionAssigner(ids);
    }

    /**
     * Returns the check of the rights that depend on the data, which covers the commands of all features.
     *
     * @return the check
     */
    public WriteAcl acl() {
        return locks.acl;
    }

    @Override
    public String name() {
        return "locks";
    }

    @Override
    public void declare(CommandTable.Builder table) {
        new LockCommandTable(locks, topics, implicitSessions).declare(table);
    }

    @Override
    public Command complete(Caller caller, Command command) {
        if (command.name().equals(HOLD_GRANTS)) {
            CommandVersions.require(caller, CommandVersions.GRANT_HOLD);
        }
        permissions.checkClose(caller, command);
        return implicitSessions.complete(caller, command);
    }

    /**
     * Routes the commands whose route depends on their user.
     *
     * @param applier receives the route
     * @param command a command of any feature
     * @return false if the command table is to route the command
     */
    public boolean route(Applier applier, Command command) {
        return locks.acl.routeBlocking(applier, command) || permissions.routeGet(applier, command);
    }

    @Override
    public Snapshot snapshot() {
        byte[] copy = LockSnapshotCodec.copy(locks);
        return out -> out.write(copy);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        LockSnapshotCodec.read(in, locks);
    }

    @Override
    public ComparableState comparableState() {
        return LockSnapshotCodec.comparableState(locks);
    }

    @Override
    public void afterBackup(WriteContext context) {
        locks.clock.advanceTo(context.nanos());
        if (context.version() >= CommandVersions.GRANT_HOLD) {
            locks.hold.holdAtLeast(Math.max(locks.hold.longestTtl(), locks.longestTtlOfClaims()));
        }
        locks.afterBackup(context.nanos() / 1_000);
        locks.deleteKeysOfEndedSessions(context);
        topics.signal(context);
    }

    @Override
    public long nextTick() {
        return locks.nextTick();
    }

    @Override
    public void tick(WriteContext context) {
        locks.clock.advanceTo(context.nanos());
        locks.expire(MAX_EXPIRED_PER_BATCH);
        locks.deleteKeysOfEndedSessions(context);
        topics.signal(context);
    }

    /**
     * Whether a fencing token is still valid. {@code CAS} uses this to guard changes of the tree.
     *
     * @param path the path of the lock
     * @param token the token that was returned when the lock was granted
     * @return false if the lock has been released or lost since
     */
    public boolean holds(String path, long token) {
        SynchronizationPrimitive primitive = locks.primitives.get(path);
        return primitive != null && primitive.granted.containsKey(token);
    }

    /**
     * Checks that keys can belong to a session.
     *
     * @param id the id of the session
     * @throws dev.huck.raft.api.CommandException if the session has ended, is not for this user, or was not opened by {@code SESSION OPEN}
     */
    public void requireOpenSession(UUID id) {
        locks.requireExplicit(id);
    }

    @Override
    public Map<String, Long> memoryByKind() {
        return Map.of(
                "sessions", (long) BYTES_PER_RECORD * locks.sessions.all().size(),
                "locks", (long) BYTES_PER_RECORD * (locks.primitives.size() + locks.claimCount()));
    }

    @Override
    public Map<String, String> info() {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("sessions", Integer.toString(locks.sessions.all().size()));
        fields.put("locks", Integer.toString(locks.primitives.size()));
        fields.put("lock_claims", Integer.toString(locks.claimCount()));
        fields.put("grants_held_seconds", Long.toString(locks.hold.secondsLeft()));
        fields.put("last_token", Long.toString(locks.lastToken));
        return fields;
    }
}
