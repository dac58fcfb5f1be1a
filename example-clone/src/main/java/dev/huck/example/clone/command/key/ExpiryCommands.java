package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.ExpiryOption;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.Locale;

/** Commands that set, remove and query the expiry time of a key. */
public final class ExpiryCommands {
    /** The reply of {@code TTL} and its variants for a key that does not exist. */
    private static final long MISSING = -2;

    private final Database database;

    public ExpiryCommands(Database database) {
        this.database = database;
    }

    /** Converts a key's deadline to the number that {@code TTL} or one of its variants replies. */
    private interface TtlConverter {
        long of(long deadline, ReadContext context);
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        declare(table, "expire", ExpiryOption.EX, "Sets after how many seconds a key expires.", "seconds");
        declare(table, "pexpire", ExpiryOption.PX, "Sets after how many milliseconds a key expires.", "milliseconds");
        declare(table, "expireat", ExpiryOption.EXAT, "Sets the time at which a key expires.", "unix-time-seconds");
        declare(
                table,
                "pexpireat",
                ExpiryOption.PXAT,
                "Sets the time at which a key expires.",
                "unix-time-milliseconds");
        table.write(
                "persist",
                arity(1),
                this::persist,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("fast")
                        .help("Removes the expiry of a key.", "key"));
        declare(
                table,
                "ttl",
                (deadline, context) -> (remainingMillis(deadline, context) + 500) / 1_000,
                "Returns in how many seconds a key expires.");
        declare(table, "pttl", ExpiryCommands::remainingMillis, "Returns in how many milliseconds a key expires.");
        declare(
                table,
                "expiretime",
                (deadline, context) -> deadline / 1_000 + (deadline % 1_000 >= 500 ? 1 : 0),
                "Returns when a key expires, in seconds since the epoch.");
        declare(
                table,
                "pexpiretime",
                (deadline, context) -> deadline,
                "Returns when a key expires, in milliseconds since the epoch.");
    }

    private void declare(CommandTable.Builder table, String name, ExpiryOption time, String help, String argument) {
        table.write(
                name,
                atLeast(2),
                (context, command, reply) -> expire(context, command, reply, time),
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("fast")
                        .check(command -> check(command, time))
                        .help(help, "key", argument, "[NX|XX|GT|LT]"));
    }

    private void declare(CommandTable.Builder table, String name, TtlConverter converter, String help) {
        table.read(
                name,
                arity(1),
                (context, command, reply) -> {
                    StoredValue value = database.peek(context, command.bytes(0));
                    if (value == null) {
                        reply.integer(MISSING);
                    } else {
                        long deadline = value.deadline();
                        reply.integer(deadline == ExpiryIndex.NONE ? deadline : converter.of(deadline, context));
                    }
                },
                spec -> spec.keys(1, 1, 1).flags("fast").help(help, "key"));
    }

    private static long remainingMillis(long deadline, ReadContext context) {
        return Math.max(0, deadline - ExpiryIndex.now(context));
    }

    private static void check(Command expire, ExpiryOption time) {
        ExpireConditions.of(expire);
        time.deadline(expire.integer(1), 0, expire.name());
    }

    /**
     * The {@code NX}, {@code XX}, {@code GT} and {@code LT} options of {@code EXPIRE}, some of which may be combined.
     */
    private record ExpireConditions(boolean nx, boolean xx, boolean gt, boolean lt) {
        static ExpireConditions of(Command command) {
            boolean[] given = new boolean[4];
            for (int at = 2; at < command.count(); at++) {
                switch (command.string(at).toLowerCase(Locale.ROOT)) {
                    case "nx" -> given[0] = true;
                    case "xx" -> given[1] = true;
                    case "gt" -> given[2] = true;
                    case "lt" -> given[3] = true;
                    default -> throw new CommandException("ERR Unsupported option " + command.string(at));
                }
            }
            ExpireConditions conditions = new ExpireConditions(given[0], given[1], given[2], given[3]);
            if (conditions.nx && (conditions.xx || conditions.gt || conditions.lt)) {
                throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
            }
            if (conditions.gt && conditions.lt) {
                throw new CommandException("ERR GT and LT options at the same time are not compatible");
            }
            return conditions;
        }

        /** Whether the options allow the new deadline. A key without a TTL is treated as expiring infinitely late. */
        boolean allow(long deadline, long old) {
            if (old == ExpiryIndex.NONE) {
                return !xx && !gt;
            }
            return !nx && !(gt && deadline <= old) && !(lt && deadline >= old);
        }
    }

    private void expire(WriteContext context, Command command, Reply reply, ExpiryOption time) {
        long deadline = time.deadline(command.integer(1), ExpiryIndex.now(context), command.name());
        if (time.isRelative()) {
            database.ttlCorrector().onTtl(context, deadline);
        }
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        if (value == null || !ExpireConditions.of(command).allow(deadline, value.deadline())) {
            reply.integer(0);
            return;
        }
        if (ExpiryIndex.expiresImmediately(context, deadline)) {
            database.remove(context, key);
        } else {
            database.set(context, key, value.withDeadline(deadline));
        }
        reply.integer(1);
    }

    private void persist(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        if (value == null || value.deadline() == ExpiryIndex.NONE) {
            reply.integer(0);
            return;
        }
        database.set(context, key, value.withDeadline(ExpiryIndex.NONE));
        reply.integer(1);
    }
}
