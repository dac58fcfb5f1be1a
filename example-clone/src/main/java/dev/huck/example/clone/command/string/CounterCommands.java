package dev.huck.example.clone.command.string;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.example.clone.command.support.LongDouble;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** {@code INCR}, {@code DECR} and their variants, which treat a string as a number. */
public final class CounterCommands {
    private final Database database;

    public CounterCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("string", "@string");
        table.write(
                "incr",
                arity(1),
                (context, command, reply) -> add(context, command, reply, 1),
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .help("Increments the number at a key by one.", "key"));
        table.write(
                "decr",
                arity(1),
                (context, command, reply) -> add(context, command, reply, -1),
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .help("Decrements the number at a key by one.", "key"));
        table.write(
                "incrby",
                arity(2),
                (context, command, reply) -> add(context, command, reply, command.integer(1)),
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .check(command -> command.integer(1))
                        .help("Increments the number at a key.", "key", "increment"));
        table.write(
                "decrby",
                arity(2),
                (context, command, reply) -> add(context, command, reply, decrement(command)),
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .check(CounterCommands::decrement)
                        .help("Decrements the number at a key.", "key", "decrement"));
        table.write(
                "incrbyfloat",
                arity(2),
                this::addFloat,
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .help("Adds a floating-point number to the number at a key.", "key", "increment"));
        new IncrexCommand(database).declare(table);
    }

    private void add(WriteContext context, Command command, Reply reply, long amount) {
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        byte[] digits = old == null ? new byte[] {'0'} : old.content(StoredValue.DataType.STRING);
        long sum = sum(Command.parseInteger(digits, 0, digits.length), amount);
        replace(context, key, old, Long.toString(sum));
        reply.integer(sum);
    }

    private void replace(WriteContext context, byte[] key, @Nullable StoredValue old, String number) {
        byte[] digits = number.getBytes(StandardCharsets.US_ASCII);
        database.set(context, key, old == null ? StoredValue.plain(digits) : old.withContent(digits));
    }

    /** Returns the sum of two numbers, or throws the error of Redis if the sum overflows. */
    public static long sum(long value, long amount) {
        long sum = value + amount;
        if (((value ^ sum) & (amount ^ sum)) < 0) {
            throw new CommandException("ERR increment or decrement would overflow");
        }
        return sum;
    }

    private static long decrement(Command command) {
        long amount = command.integer(1);
        if (amount == Long.MIN_VALUE) {
            throw new CommandException("ERR decrement would overflow"); // Long.MIN_VALUE can't be negated
        }
        return -amount;
    }

    private void addFloat(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        LongDouble value = old == null ? LongDouble.ZERO : LongDouble.parse(old.content(StoredValue.DataType.STRING));
        String sum = value.plus(LongDouble.parse(command.bytes(1))).toString();
        replace(context, key, old, sum);
        reply.text(sum);
    }
}
