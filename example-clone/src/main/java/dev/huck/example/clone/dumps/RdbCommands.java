package dev.huck.example.clone.dumps;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Deadlines;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Uses;
import dev.huck.example.clone.data.Value;
import dev.huck.example.clone.rdb.Payload;
import dev.huck.example.clone.rdb.RdbException;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.io.IOException;
import java.io.UncheckedIOException;

/** {@code DUMP} and {@code RESTORE}, which serialize and deserialize one value in the RDB format of Redis. */
public final class RdbCommands {
    private static final long NOT_GIVEN = -1;

    private final Database database;
    private final Queues queues;

    public RdbCommands(Database database, Queues queues) {
        this.database = database;
        this.queues = queues;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        table.read("dump", arity(1), this::dump, spec -> spec.keys(KeySpec.at(1).access("RO", "access"))
                .help("Returns a value as bytes for RESTORE, here or at a Redis.", "key"));
        table.write("restore", atLeast(3), this::restore, spec -> spec.keys(
                        KeySpec.at(1).access("OW", "update"))
                .flags("denyoom")
                .categories("@dangerous")
                .check(Options::of)
                .help(
                        "Sets a key to what DUMP has returned.",
                        "key",
                        "ttl",
                        "serialized-value",
                        "[REPLACE]",
                        "[ABSTTL]",
                        "[IDLETIME seconds]",
                        "[FREQ frequency]"));
    }

    private void dump(ReadContext context, Command command, Reply reply) {
        Value value = database.find(context, command.bytes(0));
        if (value == null) {
            reply.nil();
            return;
        }
        database.room().borrow(3 * database.weight(value)); // The output buffer doubles as it grows, and is copied at the end.
        try {
            reply.bulk(Payload.of(out -> {
                out.next(RdbValues.type(value.kind()));
                RdbValues.write(value, database.elements().entries(), out);
            }));
        } catch (UncheckedIOException e) {
            throw new CommandException("ERR the dump of a value may take 512 MB at most; redis-cli --rdb has no limit");
        }
    }

    private record Options(boolean replaces, boolean isAbsolute, long idleSeconds, long frequency) {
        static Options of(Command restore) {
            boolean replaces = false;
            boolean isAbsolute = false;
            long idle = NOT_GIVEN;
            long frequency = NOT_GIVEN;
            int at = 3;
            while (at < restore.count()) {
                boolean hasValue = at + 1 < restore.count();
                if (restore.is(at, "replace")) {
                    replaces = true;
                } else if (restore.is(at, "absttl")) {
                    isAbsolute = true;
                } else if (restore.is(at, "idletime") && hasValue && frequency == NOT_GIVEN) {
                    idle = upTo(Long.MAX_VALUE, restore.integer(++at), "IDLETIME value, must be >= 0");
                } else if (restore.is(at, "freq") && hasValue && idle == NOT_GIVEN) {
                    frequency = upTo(255, restore.integer(++at), "FREQ value, must be >= 0 and <= 255");
                } else {
                    throw CommandException.syntax();
                }
                at++;
            }
            return new Options(replaces, isAbsolute, idle, frequency);
        }
    }

    private static long upTo(long most, long number, String what) {
        if (number < 0 || number > most) {
            throw new CommandException("ERR Invalid " + what);
        }
        return number;
    }

    private void restore(WriteContext context, Command command, Reply reply) {
        Options options = Options.of(command);
        byte[] key = command.bytes(0);
        if (!options.replaces && database.exists(context, key)) {
            throw new CommandException("BUSYKEY Target key name already exists.");
        }
        long ttl = upTo(Long.MAX_VALUE, command.integer(1), "TTL value, must be >= 0");
        long now = Deadlines.now(context);
        long deadline =
                ttl == 0 ? Deadlines.NONE : options.isAbsolute ? ttl : now + Math.min(ttl, Long.MAX_VALUE - now);
        RdbBuilder builder = new RdbBuilder(database.elements());
        long before = database.weight();
        Value value = read(command.bytes(2), builder).withDeadline(deadline);
        try {
            // The elements of the restored value are already included in the data size.
            database.room().takeMore(database.weight() - before, value.content().length);
        } catch (CommandException e) {
            builder.discard();
            throw e;
        }
        if (ttl != 0 && Deadlines.hasCome(context, deadline)) {
            builder.discard();
            database.remove(context, key);
        } else {
            database.set(context, key, value);
            queues.appeared(context, key, value.kind());
            setUse(key, options, now);
        }
        reply.ok();
    }

    private Value read(byte[] payload, RdbBuilder builder) {
        Payload.checkIntact(payload);
        try {
            Payload.read(payload, database.room().longest(), builder);
            return builder.value();
        } catch (IOException e) {
            builder.discard();
            boolean isWhole = e instanceof RdbException refused && !refused.isDamage();
            throw new CommandException(isWhole ? "ERR " + e.getMessage() : "ERR Bad data format");
        }
    }

    /** Gives the restored key a fresh access record, even if it replaces an existing key. */
    private void setUse(byte[] key, Options options, long now) {
        if (database.settings().policy().isByUse) {
            boolean isByFrequency = database.settings().policy().isByFrequency;
            long idle = isByFrequency ? 0 : Math.min(Math.max(0, options.idleSeconds), now / 1_000);
            Uses.Use use = isByFrequency && options.frequency != NOT_GIVEN
                    ? new Uses.Use(now, (int) options.frequency)
                    : Uses.Use.first(now - 1_000 * idle);
            database.open(database.selected()).uses.put(key, use);
        }
    }
}
