package dev.huck.example.clone.command.set;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.NumKeysArgument;
import dev.huck.example.clone.store.CollectionFieldMap;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;

/** Commands for intersections, unions and differences of sets. */
public final class SetAlgebraCommands {
    private static final StoredValue.DataType KIND = StoredValue.DataType.SET;

    private final Database database;

    public SetAlgebraCommands(Database database) {
        this.database = database;
    }

    public void declare(CommandTable.Builder table) {
        table.group("set", "@set");
        declare(table, "sinter", sets -> intersection(sets, 0), "the members that are in each of several sets");
        declare(table, "sunion", this::union, "the members of several sets");
        declare(table, "sdiff", this::difference, "the members of the first set that are in no other one");
        table.read(
                "sintercard",
                atLeast(2),
                this::sintercard,
                spec -> spec.keys(KeySpec.counted(1).access("RO", "access"))
                        .check(command -> NumKeysArgument.of(command, 0).limit(command))
                        .help(
                                "Returns how many members are in each of several sets.",
                                "numkeys",
                                "key ...",
                                "[LIMIT limit]"));
    }

    private void declare(
            CommandTable.Builder table,
            String name,
            Function<List<CollectionFieldMap>, Collection<byte[]>> operation,
            String what) {
        table.read(
                name,
                atLeast(1),
                (context, command, reply) -> {
                    Collection<byte[]> members = operation.apply(sets(context, command, 0, command.count()));
                    reply.set(members.size());
                    IntegerSets.inReplyOrder(context, members).forEach(reply::bulk);
                },
                spec -> spec.keys(1, -1, 1).help("Returns " + what + ".", "key ..."));
        // The access flags are those of Redis 7.0, because the ACL check of a logged script receives them.
        String access = name.equals("sinter") ? "RW" : "OW";
        table.write(
                name + "store",
                atLeast(2),
                (context, command, reply) ->
                        store(context, command, reply, operation.apply(sets(context, command, 1, command.count()))),
                spec -> spec.keys(
                                KeySpec.at(1).access(access, "update"),
                                KeySpec.range(2, -1, 1).access("RO", "access"))
                        .flags("denyoom")
                        .help("Stores " + what + ", and returns how many.", "destination", "key ..."));
    }

    private List<CollectionFieldMap> sets(ReadContext context, Command command, int from, int to) {
        List<CollectionFieldMap> sets = new ArrayList<>();
        for (int i = from; i < to; i++) {
            sets.add(database.fields(context, command.bytes(i), KIND));
        }
        return sets;
    }

    private void store(WriteContext context, Command command, Reply reply, Collection<byte[]> members) {
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        members.forEach(allocations::add);
        allocations.checkGrowth();
        CollectionFieldMap target = database.fields(null, KIND);
        members.forEach(member -> target.put(member, SetCommands.NOTHING));
        database.replace(context, command.bytes(0), KIND, target);
        reply.integer(members.size());
    }

    private void sintercard(ReadContext context, Command command, Reply reply) {
        NumKeysArgument keys = NumKeysArgument.of(command, 0);
        List<CollectionFieldMap> sets = sets(context, command, keys.first(), keys.end());
        reply.integer(intersection(sets, keys.limit(command)).size());
    }

    /**
     * Returns the members that are in all of the sets.
     *
     * @param limit the number of members at which to stop; 0 for no limit
     */
    private List<byte[]> intersection(List<CollectionFieldMap> sets, long limit) {
        List<CollectionFieldMap> sorted = sets.stream()
                .sorted(Comparator.comparingLong(CollectionFieldMap::size))
                .toList();
        List<byte[]> common = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        sorted.get(0).visit(SetCommands.NOTHING, (member, marked, bytes, offset, length) -> {
            if (sorted.stream().skip(1).allMatch(set -> set.get(member) != null)) {
                common.add(allocations.add(member));
            }
            return common.size() != limit || limit == 0;
        });
        return common;
    }

    private Collection<byte[]> union(List<CollectionFieldMap> sets) {
        TreeSet<byte[]> all = new TreeSet<>(Arrays::compareUnsigned);
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        for (CollectionFieldMap set : sets) {
            set.visit(SetCommands.NOTHING, (member, marked, bytes, offset, length) -> {
                if (all.add(member)) {
                    allocations.add(member);
                }
                return true;
            });
        }
        return all;
    }

    private List<byte[]> difference(List<CollectionFieldMap> sets) {
        List<byte[]> rest = new ArrayList<>();
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        sets.get(0).visit(SetCommands.NOTHING, (member, marked, bytes, offset, length) -> {
            if (sets.stream().skip(1).allMatch(set -> set.get(member) == null)) {
                rest.add(allocations.add(member));
            }
            return true;
        });
        return rest;
    }
}
