package dev.huck.example.clone.command.string;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.ExpiryOption;
import dev.huck.example.clone.command.support.NumKeysArgument;
import dev.huck.example.clone.command.support.ReplyHelpers;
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
import dev.huck.raft.api.redis.RedisReadContext;
import java.util.Set;

/** {@code GET}, {@code SET} and the other commands that read or write whole strings. */
public final class StringCommands {
    private static final String[] TIME = {
        "[EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|KEEPTTL]",
        "[EX seconds|PX milliseconds|EXAT unix-time-seconds|PXAT unix-time-milliseconds|PERSIST]"
    };

    private static final String CONDITION = "[NX|XX|IFEQ value|IFNE value|IFDEQ digest|IFDNE digest]";

    private final Database database;

    public StringCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("string", "@string");
        table.write(
                "set",
                atLeast(2),
                this::set,
                spec -> spec.keys(KeySpec.at(1).access("RW", "access", "update", "variable_flags"))
                        .flags("denyoom")
                        .check(StringCommands::checkSet)
                        .help("Sets the value of a key.", "key", "value", CONDITION, "[GET]", TIME[0]));
        table.read(
                "get",
                arity(1),
                (context, command, reply) -> ReplyHelpers.bulkOrNil(reply, database.string(context, command.bytes(0))),
                spec -> spec.keys(1, 1, 1).flags("fast").help("Returns the value of a key.", "key"));
        table.read(
                "digest",
                arity(1),
                this::digest,
                spec -> spec.keys(1, 1, 1)
                        .flags("fast")
                        .help("Returns the XXH3 hash of the value of a key, for IFDEQ and IFDNE.", "key"));
        table.write(
                "getset",
                arity(2),
                this::getSet,
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .help("Sets the value of a key and returns the old one.", "key", "value"));
        table.write(
                "getdel",
                arity(1),
                this::getDel,
                spec -> spec.keys(KeySpec.at(1).access("RW", "access", "delete"))
                        .flags("fast")
                        .help("Deletes a key and returns its value.", "key"));
        table.write(
                "getex",
                atLeast(1),
                this::getEx,
                spec -> spec.keys(1, 1, 1)
                        .flags("fast")
                        .check(SetCommandOptions::ofGetex)
                        .help("Returns the value of a key and sets when it expires.", "key", TIME[1]));
        declareSetters(table);
        table.read(
                "mget",
                atLeast(1),
                this::mget,
                spec -> spec.keys(1, -1, 1)
                        .flags("fast")
                        .tips("request_policy:multi_shard")
                        .help("Returns the values of several keys.", "key ..."));
        table.write(
                "mset",
                atLeast(2),
                this::mset,
                spec -> spec.keys(KeySpec.range(1, -1, 2).access("OW", "update"))
                        .flags("denyoom")
                        .check(StringCommands::checkKeyValuePairs)
                        .tips("request_policy:multi_shard", "response_policy:all_succeeded")
                        .help("Sets the values of several keys at once.", "key value ..."));
        table.write(
                "msetnx",
                atLeast(2),
                this::msetNx,
                spec -> spec.keys(KeySpec.range(1, -1, 2).access("OW", "insert"))
                        .flags("denyoom")
                        .check(StringCommands::checkKeyValuePairs)
                        .help("Sets the values of several keys if none of them exists.", "key value ..."));
        table.write(
                "msetex",
                atLeast(3),
                this::msetEx,
                spec -> spec.keys(new KeySpec(Set.of("OW", "update"), "", 1, true, 0, 2, 0))
                        .flags("denyoom")
                        .check(command -> SetCommandOptions.ofMsetex(command, pairsEnd(command))
                                .deadline(0))
                        .help(
                                "Sets several keys and when they expire.",
                                "numkeys",
                                "key value ...",
                                "[NX|XX]",
                                TIME[0]));
    }

    private void declareSetters(CommandTable.Builder table) {
        table.write(
                "setnx",
                arity(2),
                this::setNx,
                spec -> spec.keys(KeySpec.at(1).access("OW", "insert"))
                        .flags("denyoom", "fast")
                        .help("Sets the value of a key if it does not exist.", "key", "value"));
        declareExpiring(table, "setex", ExpiryOption.EX, "seconds");
        declareExpiring(table, "psetex", ExpiryOption.PX, "milliseconds");
    }

    private void declareExpiring(CommandTable.Builder table, String name, ExpiryOption time, String unit) {
        table.write(
                name,
                arity(3),
                (context, command, reply) -> setExpiring(context, command, reply, time),
                spec -> spec.keys(KeySpec.at(1).access("OW", "update"))
                        .flags("denyoom")
                        .check(command -> deadline(command, time, 0))
                        .help("Sets the value of a key and when it expires, in " + unit + ".", "key", unit, "value"));
    }

    private static void checkSet(Command set) {
        if (set.count() > 2) {
            SetCommandOptions.ofSet(set).deadline(0);
        }
    }

    private static void checkKeyValuePairs(Command mset) {
        if (mset.count() % 2 != 0) {
            throw CommandException.wrongNumberOfArguments(mset);
        }
    }

    private void set(WriteContext context, Command command, Reply reply) {
        if (command.count() == 2) {
            database.set(context, command.bytes(0), command.bytes(1));
            reply.ok();
        } else {
            set(context, command, SetCommandOptions.ofSet(command), reply);
        }
    }

    private void set(WriteContext context, Command command, SetCommandOptions options, Reply reply) {
        long deadline = deadline(context, options);
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        if (options.returnsOld()) {
            RedisReadContext.of(context).countLookup(old != null);
        }
        byte[] replied = options.returnsOld() && old != null ? old.content(StoredValue.DataType.STRING) : null;
        boolean sets = options.allowsReplacing(context, old);
        if (sets) {
            long kept = options.keepsDeadline() && old != null ? old.deadline() : deadline;
            database.set(context, key, new StoredValue(StoredValue.DataType.STRING, kept, command.bytes(1)));
        }
        if (sets && !options.returnsOld()) {
            reply.ok();
        } else {
            ReplyHelpers.bulkOrNil(reply, replied);
        }
    }

    private long deadline(WriteContext context, SetCommandOptions options) {
        long deadline = options.deadline(ExpiryIndex.now(context));
        if (options.isRelative()) {
            database.ttlCorrector().onTtl(context, deadline);
        }
        return deadline;
    }

    private void digest(ReadContext context, Command command, Reply reply) {
        byte[] value = database.string(context, command.bytes(0));
        if (value == null) {
            reply.nil();
        } else {
            reply.text(StringComparison.digest(value));
        }
    }

    private void setNx(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        boolean sets = !database.exists(context, key);
        if (sets) {
            database.set(context, key, command.bytes(1));
        }
        reply.integer(sets ? 1 : 0);
    }

    private void setExpiring(WriteContext context, Command command, Reply reply, ExpiryOption time) {
        long deadline = deadline(command, time, ExpiryIndex.now(context));
        database.ttlCorrector().onTtl(context, deadline);
        database.set(
                context, command.bytes(0), new StoredValue(StoredValue.DataType.STRING, deadline, command.bytes(2)));
        reply.ok();
    }

    private static long deadline(Command setex, ExpiryOption time, long now) {
        return time.positiveDeadline(setex.integer(1), now, setex.name());
    }

    private void getSet(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        byte[] old = database.string(context, key);
        RedisReadContext.of(context).countLookup(old != null);
        database.set(context, key, command.bytes(1));
        ReplyHelpers.bulkOrNil(reply, old);
    }

    private void getDel(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        byte[] old = database.string(context, key);
        RedisReadContext.of(context).countLookup(old != null);
        database.remove(context, key);
        ReplyHelpers.bulkOrNil(reply, old);
    }

    private void getEx(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue value = database.find(context, key);
        RedisReadContext.of(context).countLookup(value != null);
        if (value == null) {
            reply.nil();
            return;
        }
        byte[] string = value.content(StoredValue.DataType.STRING);
        SetCommandOptions options = SetCommandOptions.ofGetex(command);
        long deadline = deadline(context, options);
        boolean hasOrGets = deadline != ExpiryIndex.NONE || value.deadline() != ExpiryIndex.NONE;
        if (options.changesDeadline() && hasOrGets) {
            database.set(context, key, value.withDeadline(deadline));
        }
        reply.bulk(string);
    }

    private void mget(ReadContext context, Command command, Reply reply) {
        reply.array(command.count());
        for (int i = 0; i < command.count(); i++) {
            StoredValue value = database.find(context, command.bytes(i));
            ReplyHelpers.bulkOrNil(
                    reply, value != null && value.kind() == StoredValue.DataType.STRING ? value.content() : null);
        }
    }

    private void mset(WriteContext context, Command command, Reply reply) {
        for (int i = 0; i < command.count(); i += 2) {
            database.set(context, command.bytes(i), command.bytes(i + 1));
        }
        reply.ok();
    }

    /** Returns the index after the last key-value pair of {@code MSETEX}. */
    private static int pairsEnd(Command msetex) {
        String invalid = "ERR invalid numkeys value";
        long pairs = NumKeysArgument.atLeastOne(msetex, 0, invalid);
        if (pairs > (msetex.count() - 1) / 2) {
            throw new CommandException(pairs > Integer.MAX_VALUE ? invalid : "ERR wrong number of key-value pairs");
        }
        return 1 + 2 * (int) pairs;
    }

    private void msetEx(WriteContext context, Command command, Reply reply) {
        int end = pairsEnd(command);
        SetCommandOptions options = SetCommandOptions.ofMsetex(command, end);
        long deadline = deadline(context, options);
        for (int i = 1; i < end; i += 2) {
            if (!options.allowsReplacing(context, database.peek(context, command.bytes(i)))) {
                reply.integer(0);
                return;
            }
        }
        for (int i = 1; i < end; i += 2) {
            byte[] key = command.bytes(i);
            StoredValue old = options.keepsDeadline() ? database.peek(context, key) : null;
            long kept = old == null ? deadline : old.deadline();
            database.set(context, key, new StoredValue(StoredValue.DataType.STRING, kept, command.bytes(i + 1)));
        }
        reply.integer(1);
    }

    private void msetNx(WriteContext context, Command command, Reply reply) {
        for (int i = 0; i < command.count(); i += 2) {
            if (database.exists(context, command.bytes(i))) {
                reply.integer(0);
                return;
            }
        }
        for (int i = 0; i < command.count(); i += 2) {
            database.set(context, command.bytes(i), command.bytes(i + 1));
        }
        reply.integer(1);
    }
}
