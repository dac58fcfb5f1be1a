package dev.huck.example.clone.command.key;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.blocking.PopRedelivery;
import dev.huck.example.clone.command.support.KeyPattern;
import dev.huck.example.clone.command.support.ReplyHelpers;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import dev.huck.raft.api.redis.RedisReadContext;
import java.util.ArrayList;
import java.util.List;

/** Commands for keys of any type, such as {@code DEL}, {@code EXISTS}, {@code KEYS} and {@code FLUSHALL}. */
public final class KeyspaceCommands {
    private final Database database;
    private final PopRedelivery redelivery;

    public KeyspaceCommands(Database database, PopRedelivery redelivery) {
        this.redelivery = redelivery;
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("generic", "@keyspace");
        table.write(
                "del",
                atLeast(1),
                this::del,
                spec -> spec.keys(KeySpec.range(1, -1, 1).access("RM", "delete"))
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .help("Deletes keys and returns how many existed.", "key ..."));
        table.write(
                "unlink",
                atLeast(1),
                this::del,
                spec -> spec.keys(KeySpec.range(1, -1, 1).access("RM", "delete"))
                        .flags("fast")
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .help("Does the same as DEL, which never takes long either.", "key ..."));
        table.read(
                "exists",
                atLeast(1),
                this::exists,
                spec -> spec.keys(KeySpec.range(1, -1, 1).access("RO"))
                        .flags("fast")
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .help("Returns how many of the keys exist.", "key ..."));
        table.read(
                "touch",
                atLeast(1),
                this::touch,
                spec -> spec.keys(KeySpec.range(1, -1, 1).access("RO"))
                        .flags("fast")
                        .tips("request_policy:multi_shard", "response_policy:agg_sum")
                        .help("Counts as a use of keys, and returns how many exist.", "key ..."));
        table.read(
                "type",
                arity(1),
                this::type,
                spec -> spec.keys(KeySpec.at(1).access("RO"))
                        .flags("fast")
                        .help("Returns the type of the value of a key.", "key"));
        table.read(
                "keys",
                arity(1),
                this::keys,
                spec -> spec.categories("@dangerous")
                        .tips("request_policy:all_shards")
                        .help("Returns the keys that match a pattern, sorted.", "pattern"));
        table.read(
                "randomkey",
                arity(0),
                (context, command, reply) -> ReplyHelpers.bulkOrNil(reply, database.randomKey(context)),
                spec -> spec.tips("request_policy:all_shards", "response_policy:random")
                        .help("Returns any key."));
        table.group("server", "@keyspace");
        table.read(
                "dbsize",
                arity(0),
                (context, command, reply) -> reply.integer(database.size()),
                spec -> spec.flags("fast")
                        .tips("request_policy:all_shards", "response_policy:agg_sum")
                        .help("Returns the number of keys."));
        table.write(
                "flushall",
                atLeast(0),
                this::flushAll,
                spec -> spec.categories("@dangerous")
                        .check(KeyspaceCommands::checkFlushOptions)
                        .tips("request_policy:all_shards", "response_policy:all_succeeded")
                        .flags("audit")
                        .help("Deletes the keys of all databases.", "[ASYNC|SYNC]"));
        table.write(
                "flushdb",
                atLeast(0),
                this::flush,
                spec -> spec.categories("@dangerous")
                        .check(KeyspaceCommands::checkFlushOptions)
                        .tips("request_policy:all_shards", "response_policy:all_succeeded")
                        .flags("audit")
                        .help("Deletes the keys of the selected database.", "[ASYNC|SYNC]"));
    }

    /** Validates the options of a flush. {@code ASYNC} and {@code SYNC} are both accepted and behave the same. */
    private static void checkFlushOptions(Command flush) {
        boolean known = flush.count() == 1 && (flush.is(0, "async") || flush.is(0, "sync"));
        if (flush.count() > 0 && !known) {
            throw CommandException.syntax();
        }
    }

    private void del(WriteContext context, Command command, Reply reply) {
        long deleted = 0;
        for (int i = 0; i < command.count(); i++) {
            deleted += database.remove(context, command.bytes(i)) ? 1 : 0;
        }
        reply.integer(deleted);
    }

    private void exists(ReadContext context, Command command, Reply reply) {
        long found = 0;
        for (int i = 0; i < command.count(); i++) {
            boolean exists = database.exists(context, command.bytes(i));
            RedisReadContext.of(context).countLookup(exists);
            found += exists ? 1 : 0;
        }
        reply.integer(found);
    }

    private void type(ReadContext context, Command command, Reply reply) {
        StoredValue value = database.peek(context, command.bytes(0));
        reply.simple(value == null ? "none" : value.kind().typeName);
    }

    private void keys(ReadContext context, Command command, Reply reply) {
        KeyPattern pattern = new KeyPattern(command.bytes(0));
        List<byte[]> found = new ArrayList<>();
        // Only a transaction or script limits the memory of KEYS, because there every node would run out of memory. A
        // plain KEYS had no limit in the first release.
        CommandHeapGuard.AllocationCounter allocations =
                (context instanceof WriteContext ? database.memoryGuard() : CommandHeapGuard.UNLIMITED).newCounter();
        database.visit(context, pattern.first(), (key, kind) -> {
            if (pattern.matches(key)) {
                found.add(allocations.add(key));
            }
            return !pattern.isPastMatches(key);
        });
        reply.array(found.size());
        found.forEach(reply::bulk);
    }

    private void clear(WriteContext context, int number) {
        database.clear(context, number);
        redelivery.onDatabaseFlushed(context, number);
    }

    private void flush(WriteContext context, Command command, Reply reply) {
        clear(context, database.selected());
        reply.ok();
    }

    private void flushAll(WriteContext context, Command command, Reply reply) {
        for (int number = 0; number < Database.COUNT; number++) {
            clear(context, number);
        }
        reply.ok();
    }

    private void touch(ReadContext context, Command command, Reply reply) {
        long found = 0;
        for (int i = 0; i < command.count(); i++) {
            found += database.touch(context, command.bytes(i)) ? 1 : 0;
        }
        reply.integer(found);
    }
}
