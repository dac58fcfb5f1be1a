package dev.huck.coordination.lock;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.coordination.feature.PathArgument;
import dev.huck.coordination.feature.SessionIdArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.WriteHandler;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Declares the commands for sessions, locks, elections, semaphores and barriers, with their help texts. */
final class LockCommandTable {
    private static final String FREES_MEMORY = "frees_memory";
    private static final String[] OPTIONS = {
        "[SESSION id]", "[AS name]", "[REQUEST number]", "[TTL seconds]", "[LABEL text]", "[WAIT seconds|QUEUE]"
    };

    private final LockState locks;
    private final LockWakeupTopics topics;
    private final ImplicitLockSessionAssigner implicitSessions;
    private final LockAcquireCommands acquireCommands;
    private final LockClaimCommands claims;
    private final LockSessionCommands sessions;

    LockCommandTable(LockState locks, LockWakeupTopics topics, ImplicitLockSessionAssigner implicitSessions) {
        LockReplyFormatter formatter = new LockReplyFormatter(locks);
        this.locks = locks;
        this.topics = topics;
        this.implicitSessions = implicitSessions;
        this.acquireCommands = new LockAcquireCommands(locks);
        this.claims = new LockClaimCommands(locks, formatter);
        this.sessions = new LockSessionCommands(locks, formatter);
    }

    void declare(CommandTable.Builder table) {
        table.group("locks");
        table.container("session", "Owners of locks, which lose everything they hold unless they are renewed.");
        table.write(
                "session|open",
                arity(1, 7),
                withExpiry(sessions::open),
                spec -> spec.help("Opens a session and returns its id.", "[TTL seconds]", "[LABEL text]", "[ID uuid]")
                        .check(LockSessionCommands::checkOpen));
        UnaryOperator<CommandSpec> ofSession = spec -> spec.check(command -> SessionIdArgument.of(command, 1));
        table.write(
                "session|renew",
                arity(2),
                withExpiry(sessions::renew),
                spec -> ofSession
                        .apply(spec)
                        .flags(FREES_MEMORY)
                        .help("Restarts a session's time to live, and returns it.", "id"));
        table.write(
                "session|close",
                arity(2),
                withExpiry(sessions::close),
                spec -> ofSession
                        .apply(spec)
                        .flags(FREES_MEMORY)
                        .help("Ends a session, releases its locks, and deletes its keys.", "id"));
        table.read(
                "session|get",
                arity(2),
                (context, command, reply) -> sessions.get(command, reply),
                spec -> ofSession.apply(spec).help("Shows a session.", "id"));
        table.read(
                "session|list",
                arity(1, 5),
                (context, command, reply) -> sessions.list(command, reply),
                spec -> spec.keyPrefixes(command -> List.of("/"))
                        .help("Shows all sessions, or a page of them.", "[AFTER id] [COUNT sessions]"));

        table.write(
                LockFeature.HOLD_GRANTS,
                arity(1),
                withExpiry(this::holdGrants),
                spec -> spec.flags("admin", "audit")
                        .help(
                                "Grants no new locks for at least some time; 0 ends a hold. Returns for how many seconds clients may rely on earlier locks.",
                                "seconds")
                        .check(command -> LockArguments.hold(command, 0)));

        table.container("lock", "One holder at a time, or several that share.");
        acquire(
                table,
                SynchronizationPrimitiveKind.LOCK,
                "lock|acquire",
                "Waits for a lock, and returns its token.",
                "[SHARED]");
        release(
                table,
                SynchronizationPrimitiveKind.LOCK,
                "lock|release",
                "Releases a lock. Returns 0 if you no longer held it.");
        declareCommonCommands(table, "lock", SynchronizationPrimitiveKind.LOCK);

        table.container("election", "One leader at a time, with a value such as its address.");
        acquire(
                table,
                SynchronizationPrimitiveKind.ELECTION,
                "election|campaign",
                "Waits to be elected, and returns the token.",
                "value");
        release(
                table,
                SynchronizationPrimitiveKind.ELECTION,
                "election|resign",
                "Resigns as leader. Returns 0 if you were no longer the leader.");
        read(table, "election|leader", "Returns the leader, or null.", claims::leader);
        await(table, "election|observe", "Waits for a leader with a larger token.", claims::observe);
        declareCommonCommands(table, "election", SynchronizationPrimitiveKind.ELECTION);

        table.container("semaphore", "A number of permits, granted in order of arrival.");
        table.write(
                "semaphore|set",
                arity(3),
                withExpiry(claims::set),
                spec -> withPathKey(spec)
                        .help("Creates a semaphore, or changes its size.", "path", "permits")
                        .check(LockClaimCommands::checkSize));
        table.write(
                "semaphore|delete",
                arity(2),
                withExpiry(claims::delete),
                spec -> withPathKey(spec).flags(FREES_MEMORY).help("Deletes a semaphore that is not in use.", "path"));
        acquire(
                table,
                SynchronizationPrimitiveKind.SEMAPHORE,
                "semaphore|acquire",
                "Waits for permits.",
                "[PERMITS number]");
        release(
                table,
                SynchronizationPrimitiveKind.SEMAPHORE,
                "semaphore|release",
                "Releases permits. Returns 0 if you no longer held them.");
        declareCommonCommands(table, "semaphore", SynchronizationPrimitiveKind.SEMAPHORE);

        table.container("barrier", "Holds all parties back until the last one has arrived.");
        acquire(
                table,
                SynchronizationPrimitiveKind.BARRIER,
                "barrier|await",
                "Waits until this number of parties has arrived.",
                "parties");
        acquire(
                table,
                SynchronizationPrimitiveKind.DOUBLE_BARRIER,
                "barrier|enter",
                "The same, for parties that also leave together.",
                "parties");
        await(table, "barrier|leave", "Leaves, and waits until all that entered together have left.", claims::leave);
        declareCommonCommands(
                table, "barrier", SynchronizationPrimitiveKind.DOUBLE_BARRIER, SynchronizationPrimitiveKind.BARRIER);
    }

    private void holdGrants(WriteContext context, Command command, Reply reply) {
        long nanos = LockArguments.hold(command, 0);
        reply.integer(Math.max(locks.hold.secondsLeft(), TimeUnit.NANOSECONDS.toSeconds(locks.longestTtlOfClaims())));
        if (nanos == 0) {
            locks.hold.lift();
        } else {
            locks.hold.holdAtLeast(nanos);
        }
    }

    /** Declares the command's path as its key, so that ACL key patterns apply to it. */
    private static CommandSpec withPathKey(CommandSpec spec) {
        return spec.keys(2, 2, 1).check(command -> PathArgument.of(command, 1));
    }

    private void acquire(
            CommandTable.Builder table,
            SynchronizationPrimitiveKind kind,
            String name,
            String summary,
            String argument) {
        WriteHandler handler =
                (context, command, reply) -> acquireCommands.run(LockAcquireRequest.of(kind, command), context, reply);
        String[] syntax = Stream.concat(Stream.of("path", argument), Arrays.stream(OPTIONS))
                .toArray(String[]::new);
        implicitSessions.add(name, kind);
        table.blocking(
                name,
                atLeast(LockAcquireRequest.fixedArgumentCount(kind)),
                withExpiryUnlessBlocking(
                        handler, command -> LockAcquireRequest.of(kind, command).mayBlock()),
                // A repeated command gets another implicit session, which a barrier would count as another party.
                spec -> withPathKey(kind.isBarrier() ? spec.flags("no_resend") : spec)
                        .help(summary, syntax)
                        .check(command -> LockAcquireRequest.of(kind, command)));
    }

    private void release(CommandTable.Builder table, SynchronizationPrimitiveKind kind, String name, String summary) {
        WriteHandler handler = (context, command, reply) -> claims.release(kind, command, reply);
        table.write(
                name,
                arity(3, 5),
                withExpiry(handler),
                spec -> withPathKey(spec)
                        .flags(FREES_MEMORY)
                        .help(summary, "path", "token", "[REQUEST number]")
                        .check(LockClaimCommands::checkRelease));
    }

    private void await(CommandTable.Builder table, String name, String summary, WriteHandler handler) {
        table.blocking(
                name,
                arity(3, 5),
                withExpiryUnlessBlocking(handler, command -> LockClaimCommands.timeoutNanos(command) > 0),
                spec -> withPathKey(spec)
                        .flags(FREES_MEMORY)
                        .help(summary, "path", "token", "[WAIT seconds]")
                        .check(LockClaimCommands::checkWait));
    }

    private void declareCommonCommands(CommandTable.Builder table, String name, SynchronizationPrimitiveKind... kinds) {
        WriteHandler renew = (context, command, reply) -> claims.renew(command, reply, kinds);
        table.write(
                name + "|renew",
                arity(3),
                withExpiry(renew),
                spec -> withPathKey(spec)
                        .flags(FREES_MEMORY)
                        .help("Renews the session that holds a token, and returns its time to live.", "path", "token")
                        .check(LockClaimCommands::checkToken));
        read(
                table,
                name + "|get",
                "Returns the holders and waiters, or null if there are none.",
                (command, reply) -> claims.get(command, reply, kinds));
        table.read(
                name + "|list",
                arity(1, 6),
                (context, command, reply) -> claims.list(command, reply, kinds),
                spec -> spec.keys(2, 2, 1)
                        .keyPrefixes(command -> List.of(LockClaimCommands.prefix(command)))
                        .help(
                                "Returns all that are in use, or those whose path has this prefix.",
                                "[prefix [COUNT n] [AFTER path]]"));
    }

    private static void read(
            CommandTable.Builder table, String name, String summary, BiConsumer<Command, Reply> handler) {
        table.read(
                name,
                arity(2),
                (context, command, reply) -> handler.accept(command, reply),
                spec -> withPathKey(spec).help(summary, "path"));
    }

    /** Wraps a handler so that overdue sessions and waits expire before the command runs. */
    private WriteHandler withExpiry(WriteHandler handler) {
        return withExpiryUnlessBlocking(handler, command -> false);
    }

    /**
     * Like {@link #withExpiry}, but skips the expiry if the command may block, because a command that blocks cannot wake
     * up other commands. The next tick, which follows at once, does the expiry instead.
     */
    private WriteHandler withExpiryUnlessBlocking(WriteHandler handler, Predicate<Command> mayBlock) {
        return (context, command, reply) -> {
            locks.clock.advanceTo(context.nanos());
            if (!context.hasWaited() && !mayBlock.test(command)) {
                locks.expire(LockFeature.MAX_EXPIRED_PER_BATCH);
            }
            try {
                handler.run(context, command, reply);
            } finally {
                locks.deleteKeysOfEndedSessions(context);
                topics.signal(context);
            }
        };
    }
}
