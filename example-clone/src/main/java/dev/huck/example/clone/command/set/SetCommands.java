package dev.huck.example.clone.command.set;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.command.support.RandomSampler;
import dev.huck.example.clone.command.support.ReplyHelpers;
import dev.huck.example.clone.store.CollectionFieldMap;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Commands that add, remove and read the members of a set, which is stored as a map with empty values. */
public final class SetCommands {
    static final byte[] NOTHING = {};

    private static final StoredValue.DataType KIND = StoredValue.DataType.SET;

    private final Database database;

    public SetCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("set", "@set");
        table.write(
                "sadd",
                atLeast(2),
                this::sadd,
                spec -> spec.keys(KeySpec.at(1).access("RW", "insert"))
                        .flags("denyoom", "fast")
                        .help("Adds members to a set and returns how many are new.", "key", "member ..."));
        table.write(
                "srem",
                atLeast(2),
                this::srem,
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete"))
                        .flags("fast")
                        .help("Removes members and returns how many there were.", "key", "member ..."));
        table.write(
                "smove",
                arity(3),
                this::smove,
                spec -> spec.keys(
                                KeySpec.at(1).access("RW", "access", "delete"),
                                KeySpec.at(2).access("RW", "insert"))
                        .flags("fast")
                        .help("Moves a member to another set.", "source", "destination", "member"));
        table.write(
                "spop",
                atLeast(1),
                this::spop,
                spec -> spec.keys(KeySpec.at(1).access("RW", "access", "delete"))
                        .flags("fast")
                        .check(SetCommands::checkPop)
                        .help("Removes and returns random members.", "key", "[count]"));
        table.read(
                "srandmember",
                atLeast(1),
                this::srandmember,
                spec -> spec.keys(1, 1, 1)
                        .check(SetCommands::checkSrandmember)
                        .help("Returns random members.", "key", "[count]"));
        table.read(
                "sismember",
                arity(2),
                this::sismember,
                spec -> spec.keys(KeySpec.at(1).access("RO"))
                        .flags("fast")
                        .help("Returns whether a set has a member.", "key", "member"));
        table.read(
                "smismember",
                atLeast(2),
                this::smismember,
                spec -> spec.keys(1, 1, 1)
                        .flags("fast")
                        .help("Returns for each of several members whether a set has it.", "key", "member ..."));
        table.read(
                "scard",
                arity(1),
                this::scard,
                spec -> spec.keys(KeySpec.at(1).access("RO"))
                        .flags("fast")
                        .help("Returns the number of members.", "key"));
        table.read(
                "smembers", arity(1), this::smembers, spec -> spec.keys(1, 1, 1).help("Returns all members.", "key"));
    }

    private void sadd(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        CollectionFieldMap set = database.fields(old, KIND);
        long added = 0;
        for (int i = 1; i < command.count(); i++) {
            added += set.put(command.bytes(i), NOTHING) == null ? 1 : 0;
        }
        if (added > 0) {
            database.store(context, key, old, KIND, set);
        }
        reply.integer(added);
    }

    private void srem(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        CollectionFieldMap set = database.fields(old, KIND);
        long removed = 0;
        for (int i = 1; i < command.count(); i++) {
            removed += set.remove(command.bytes(i)) == null ? 0 : 1;
        }
        if (removed > 0) {
            database.store(context, key, old, KIND, set);
        }
        reply.integer(removed);
    }

    private void smove(WriteContext context, Command command, Reply reply) {
        byte[] from = command.bytes(0);
        byte[] to = command.bytes(1);
        byte[] member = command.bytes(2);
        StoredValue source = database.find(context, from);
        if (source == null) {
            reply.integer(0); // As in Redis, the type of the destination is not checked in this case.
            return;
        }
        StoredValue target = database.find(context, to);
        CollectionFieldMap left = database.fields(source, KIND);
        CollectionFieldMap right = database.fields(target, KIND);
        boolean isThere = left.get(member) != null;
        if (isThere && !Arrays.equals(from, to)) {
            left.remove(member);
            database.store(context, from, source, KIND, left);
            if (right.put(member, NOTHING) == null) {
                database.store(context, to, target, KIND, right);
            }
        }
        reply.integer(isThere ? 1 : 0);
    }

    private static void checkPop(Command spop) {
        if (spop.count() > 2) {
            throw CommandException.syntax();
        }
        if (spop.count() == 2) {
            NumericArguments.nonNegative(spop, 1);
        }
    }

    private void spop(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        CollectionFieldMap set = database.fields(old, KIND);
        boolean isOne = command.count() == 1;
        long count = isOne ? 1 : NumericArguments.nonNegative(command, 1);
        List<byte[]> popped = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        RandomSampler.of(context.random(), set.size(), count, allocations)
                .forEach(position -> popped.add(allocations.add(set.nth(position))));
        database.memoryGuard().checkPop(popped, member -> member.length, 1);
        popped.forEach(set::remove);
        if (!popped.isEmpty()) {
            database.store(context, key, old, KIND, set);
            if (set.size() == 0 && database.effects().isRecordingRedis8(context)) {
                database.effects().describe("DEL", (Object) key);
            } else if (database.effects().isRecording()) {
                database.effects()
                        .describe(
                                "SREM",
                                Stream.concat(Stream.of(key), popped.stream()).toArray());
            }
        }
        if (isOne) {
            ReplyHelpers.bulkOrNil(reply, popped.isEmpty() ? null : popped.get(0));
        } else {
            reply.set(popped.size());
            IntegerSets.inReplyOrder(context, popped).forEach(reply::bulk);
        }
    }

    private static void checkSrandmember(Command srandmember) {
        if (srandmember.count() > 2) {
            throw CommandException.syntax();
        }
        if (srandmember.count() == 2) {
            RandomSampler.count(srandmember);
        }
    }

    private void srandmember(ReadContext context, Command command, Reply reply) {
        CollectionFieldMap set = database.fields(context, command.bytes(0), KIND);
        boolean takesAll = command.count() == 2 && RandomSampler.count(command) >= set.size();
        List<byte[]> integers = takesAll ? IntegerSets.members(context, set) : null;
        if (integers == null) {
            RandomSampler.write(context, command, reply, database.memoryGuard(), set, member -> {});
        } else {
            reply.array(integers.size());
            integers.forEach(reply::bulk);
        }
    }

    private void sismember(ReadContext context, Command command, Reply reply) {
        CollectionFieldMap set = database.fields(context, command.bytes(0), KIND);
        reply.integer(set.get(command.bytes(1)) == null ? 0 : 1);
    }

    private void smismember(ReadContext context, Command command, Reply reply) {
        CollectionFieldMap set = database.fields(context, command.bytes(0), KIND);
        reply.array(command.count() - 1);
        for (int i = 1; i < command.count(); i++) {
            reply.integer(set.get(command.bytes(i)) == null ? 0 : 1);
        }
    }

    private void scard(ReadContext context, Command command, Reply reply) {
        reply.integer(database.fields(context, command.bytes(0), KIND).size());
    }

    private void smembers(ReadContext context, Command command, Reply reply) {
        CollectionFieldMap set = database.fields(context, command.bytes(0), KIND);
        reply.set((int) set.size());
        List<byte[]> integers = IntegerSets.members(context, set);
        if (integers != null) {
            integers.forEach(reply::bulk);
            return;
        }
        set.visit(NOTHING, (member, marked, bytes, offset, length) -> {
            reply.bulk(member);
            return true;
        });
    }
}
