package dev.huck.coordination.lock;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.coordination.feature.PathArgument;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteHandler;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Declares the commands for sessions, locks, elections, semaphores and barriers, with their help texts. */
final class LockCommandTable {
    private static final String[] OPTIONS = {
        "[SESSION id]", "[AS name]", "[REQUEST number]", "[TTL seconds]", "[LABEL text]", "[WAIT seconds|QUEUE]"
    };

    private final LockState locks;
    private final WakeupTopics topics;
    private final ImplicitSessionAssigner implicitSessions;
    private final AcquireCommands acquireCommands;
    private final ClaimCommands claims;
    private final SessionCommands sessions;

    LockCommandTable(LockState locks, WakeupTopics topics, ImplicitSessionAssigner implicitSessions) {
        LockReplyFormatter formatter = new LockReplyFormatter(locks);
        this.locks = locks;
        this.topics = topics;
        this.implicitSessions = implicitSessions;
        this.acquireCommands = new AcquireCommands(locks);
        this.claims = new ClaimCommands(locks, formatter);
        this.sessions = new SessionCommands(locks, formatter);
    }

    void declare(CommandTable.Builder table) {
        table.group("locks");
        table.container("session", "Owners of locks, which lose everything they hold unless they are renewed.");
        table.write("session|open", arity(1, 7), withExpiry(sessions::open), spec -> spec.help(
                        "Opens a session and returns its id.", "[TTL seconds]", "[LABEL text]", "[ID uuid]")
                .check(SessionCommands::checkOpen));
        UnaryOperator<CommandSpec> ofSession = spec -> spec.check(command -> LockArguments.session(command, 1));
        table.write("session|renew", arity(2), withExpiry(sessions::renew), spec -> ofSession
                .apply(spec)
                .help("Restarts a session's time to live, and returns it.", "id"));
        table.write("session|close", arity(2), withExpiry(sessions::close), spec -> ofSession
                .apply(spec)
                .help("Ends a session, and releases everything that it holds.", "id"));
        table.read("session|get", arity(2), (context, command, reply) -> sessions.get(command, reply), spec -> ofSession
                .apply(spec)
                .help("Shows a session.", "id"));
        table.read(
                "session|list",
                arity(1),
                (context, command, reply) -> sessions.list(reply),
                spec -> spec.help("Shows all sessions."));

        table.container("lock", "One holder at a time, or several that share.");
        acquire(table, PrimitiveKind.LOCK, "lock|acquire", "Waits for a lock, and returns its token.", "[SHARED]");
        release(table, PrimitiveKind.LOCK, "lock|release", "Releases a lock. Returns 0 if you no longer held it.");
        declareCommonCommands(table, "lock", PrimitiveKind.LOCK);

        table.container("election", "One leader at a time, with a value such as its address.");
        acquire(
                table,
                PrimitiveKind.ELECTION,
                "election|campaign",
                "Waits to be elected, and returns the token.",
                "value");
        release(
                table,
                PrimitiveKind.ELECTION,
                "election|resign",
                "Resigns as leader. Returns 0 if you were no longer the leader.");
        read(table, "election|leader", "Returns the leader, or null.", claims::leader);
        await(table, "election|observe", "Waits for a leader with a larger token.", claims::observe);
        declareCommonCommands(table, "election", PrimitiveKind.ELECTION);

        table.container("semaphore", "A number of permits, granted in order of arrival.");
        table.write("semaphore|set", arity(3), withExpiry(claims::set), spec -> withPathKey(spec)
                .help("Creates a semaphore, or changes its size.", "path", "permits")
                .check(ClaimCommands::checkSize));
        table.write("semaphore|delete", arity(2), withExpiry(claims::delete), spec -> withPathKey(spec)
                .help("Deletes a semaphore that is not in use.", "path"));
        acquire(table, PrimitiveKind.SEMAPHORE, "semaphore|acquire", "Waits for permits.", "[PERMITS number]");
        release(
                table,
                PrimitiveKind.SEMAPHORE,
                "semaphore|release",
                "Releases permits. Returns 0 if you no longer held them.");
        declareCommonCommands(table, "semaphore", PrimitiveKind.SEMAPHORE);

        table.container("barrier", "Holds all parties back until the last one has arrived.");
        acquire(
                table,
                PrimitiveKind.BARRIER,
                "barrier|await",
                "Waits until this number of parties has arrived.",
                "parties");
        acquire(
                table,
                PrimitiveKind.DOUBLE_BARRIER,
                "barrier|enter",
                "The same, for parties that also leave together.",
                "parties");
        await(table, "barrier|leave", "Leaves, and waits until all that entered together have left.", claims::leave);
        declareCommonCommands(table, "barrier", PrimitiveKind.DOUBLE_BARRIER, PrimitiveKind.BARRIER);
    }

    /** Declares the command's path as its key, so that ACL key patterns apply to it. */
    private static CommandSpec withPathKey(CommandSpec spec) {
        return spec.keys(2, 2, 1).check(command -> PathArgument.of(command, 1));
    }

    private void acquire(CommandTable.Builder table, PrimitiveKind kind, String name, String summary, String argument) {
        WriteHandler handler =
                (context, command, reply) -> acquireCommands.run(AcquireRequest.of(kind, command), context, reply);
        String[] syntax = Stream.concat(Stream.of("path", argument), Arrays.stream(OPTIONS))
                .toArray(String[]::new);
        implicitSessions.add(name, kind);
        table.blocking(
                name,
                atLeast(AcquireRequest.fixedArgumentCount(kind)),
                withExpiryUnlessBlocking(
                        handler, command -> AcquireRequest.of(kind, command).mayBlock()),
                spec -> withPathKey(spec).help(summary, syntax).check(command -> AcquireRequest.of(kind, command)));
    }

    private void release(CommandTable.Builder table, PrimitiveKind kind, String name, String summary) {
        WriteHandler handler = (context, command, reply) -> claims.release(kind, command, reply);
        table.write(name, arity(3, 5), withExpiry(handler), spec -> withPathKey(spec)
                .help(summary, "path", "token", "[REQUEST number]")
                .check(ClaimCommands::checkRelease));
    }

    private void await(CommandTable.Builder table, String name, String summary, WriteHandler handler) {
        table.blocking(
                name,
                arity(3, 5),
                withExpiryUnlessBlocking(handler, command -> ClaimCommands.timeoutNanos(command) > 0),
                spec -> withPathKey(spec)
                        .help(summary, "path", "token", "[WAIT seconds]")
                        .check(ClaimCommands::checkWait));
    }

    private void declareCommonCommands(CommandTable.Builder table, String name, PrimitiveKind... kinds) {
        WriteHandler renew = (context, command, reply) -> claims.renew(command, reply, kinds);
        table.write(name + "|renew", arity(3), withExpiry(renew), spec -> withPathKey(spec)
                .help("Renews the session that holds a token, and returns its time to live.", "path", "token")
                .check(ClaimCommands::checkToken));
        read(
                table,
                name + "|get",
                "Returns the holders and waiters, or null if there are none.",
                (command, reply) -> claims.get(command, reply, kinds));
        table.read(
                name + "|list",
                arity(1, 2),
                (context, command, reply) -> claims.list(command, reply, kinds),
                spec -> spec.help("Returns all that are in use, or those whose path has this prefix.", "[prefix]"));
    }

    private static void read(
            CommandTable.Builder table, String name, String summary, BiConsumer<Command, Reply> handler) {
        table.read(
                name, arity(2), (context, command, reply) -> handler.accept(command, reply), spec -> withPathKey(spec)
                        .help(summary, "path"));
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
                topics.signal(context);
            }
        };
    }
}
