package dev.huck.example.clone.command.string;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ExpiryIndex;
import dev.huck.example.clone.store.KeyspaceNotifier;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** {@code INCREX}, which adds to a number within bounds, and sets when it expires. */
final class IncrexCommand {
    private static final LongDouble MIN_INTEGER = LongDouble.of(Long.MIN_VALUE);
    private static final LongDouble MAX_INTEGER = LongDouble.of(Long.MAX_VALUE);

    private final Database database;

    IncrexCommand(Database database) {
        this.database = database;
    }

    void declare(CommandTable.Builder table) {
        table.write(
                "increx",
                atLeast(1),
                this::run,
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .check(IncrexOptions::new)
                        .help(
                                "Adds to the number at a key within bounds, and returns the number and what was added.",
                                "key",
                                "[BYFLOAT float|BYINT integer]",
                                "[SATURATE]",
                                "[LBOUND lowerbound]",
                                "[UBOUND upperbound]",
                                "[EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|PERSIST]",
                                "[ENX]"));
    }

    private void run(WriteContext context, Command command, Reply reply) {
        IncrexOptions options = new IncrexOptions(command);
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        long deadline = options.deadline(old == null ? ExpiryIndex.NONE : old.deadline(), ExpiryIndex.now(context));
        LongDouble before = old == null ? LongDouble.ZERO : parse(old.content(StoredValue.DataType.STRING), options);
        LongDouble after = before.plusOrInfinite(options.increment);
        boolean isAbove = after.isInfinite() ? after.exceeds(LongDouble.ZERO) : after.exceeds(options.upperBound);
        if (isAbove || after.isInfinite() || options.lowerBound.exceeds(after)) {
            if (!options.saturates) {
                reply(reply, options, before, LongDouble.ZERO);
                return;
            }
            after = isAbove ? options.upperBound : options.lowerBound;
        }
        LongDouble applied = after.plusOrInfinite(before.negate());
        if (applied.isInfinite()) {
            throw new CommandException("ERR applied increment would be Infinity");
        }
        if (!options.isFloat && (applied.exceeds(MAX_INTEGER) || MIN_INTEGER.exceeds(applied))) {
            throw new CommandException("ERR applied increment would overflow");
        }
        byte[] digits = after.toString().getBytes(StandardCharsets.US_ASCII);
        store(context, key, old, new StoredValue(StoredValue.DataType.STRING, deadline, digits), options);
        reply(reply, options, after, applied);
    }

    private static LongDouble parse(byte[] digits, IncrexOptions options) {
        LongDouble number = options.isFloat
                ? LongDouble.parse(digits)
                : LongDouble.of(Command.parseInteger(digits, 0, digits.length));
        if (number.isInfinite()) {
            throw new CommandException("ERR value cannot be Infinity");
        }
        return number;
    }

    /** Sends the keyspace events itself, because they depend on the options as well as on the values. */
    private void store(
            WriteContext context, byte[] key, @Nullable StoredValue old, StoredValue value, IncrexOptions options) {
        long before = old == null ? ExpiryIndex.NONE : old.deadline();
        boolean setsDeadline = options.setsDeadline(before);
        if (setsDeadline && ExpiryIndex.expiresImmediately(context, value.deadline())) {
            database.remove(context, key);
            return;
        }
        if (setsDeadline && options.isRelative()) {
            database.ttlCorrector().onTtl(context, value.deadline());
        }
        database.set(context, key, value);
        KeyspaceNotifier notifications = database.notifications();
        notifications.skipDerivedEvents();
        if (old == null) {
            notifications.send(context, 'n', "new", key);
        }
        notifications.send(context, '$', options.isFloat ? "incrbyfloat" : "incrby", key);
        if (setsDeadline || value.deadline() != before) {
            notifications.send(context, 'g', setsDeadline ? "expire" : "persist", key);
        }
    }

    private static void reply(Reply reply, IncrexOptions options, LongDouble... numbers) {
        reply.array(numbers.length);
        for (LongDouble number : numbers) {
            if (options.isFloat) {
                reply.decimal(number.toString());
            } else {
                reply.integer(number.longValueExact());
            }
        }
    }
}
