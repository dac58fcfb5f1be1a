package dev.huck.example.clone.command.zset;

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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Commands for unions, intersections and differences of sorted sets. An input may also be a plain set, whose members
 * have the score 1.
 */
public final class SortedSetAlgebraCommands {
    private static final byte[] FIRST = {};

    private static final Comparator<SortedSetValue.ScoredMember> ORDER = Comparator.comparingDouble(
                    SortedSetValue.ScoredMember::score)
            .thenComparing(SortedSetValue.ScoredMember::name, Arrays::compareUnsigned);

    private final Database database;
    private final SortedSetCommands sets;

    public SortedSetAlgebraCommands(Database database, SortedSetCommands sets) {
        this.database = database;
        this.sets = sets;
    }

    /**
     * One input set of a union, intersection or difference.
     *
     * @param fields the members, with their scores if the input is a sorted set
     * @param weight the factor by which the scores are multiplied
     */
    private record WeightedInput(
            CollectionFieldMap fields, boolean hasScores, double weight, ZsetAlgebraOptions options) {
        double score(byte[] bytes, int offset) {
            return ZsetAlgebraOptions.nanToZero(product(bytes, offset));
        }

        private double product(byte[] bytes, int offset) {
            return options.product(weight, hasScores ? ScoreCodec.decode(bytes, offset) : 1);
        }

        /**
         * Returns the weighted score of a member, or null if the member is absent. As in Redis, infinity with weight 0
         * is still NaN at this point.
         */
        @Nullable
        Double score(byte[] member) {
            byte[] score = fields.get(member);
            return score == null ? null : (Double) product(score, 0);
        }
    }

    /** A union, intersection or difference, which computes the result's members and scores from the inputs. */
    private interface SetOperation extends BiFunction<List<WeightedInput>, ZsetAlgebraOptions, Map<byte[], Double>> {}

    private record CombinedMembers(
            List<SortedSetValue.ScoredMember> members, ZsetAlgebraOptions options, List<Long> inputSizes) {}

    public void declare(CommandTable.Builder table) {
        table.group("sorted-set", "@sortedset");
        String[] options = {"[WEIGHTS weight [weight ...]]", "[AGGREGATE SUM|MIN|MAX|COUNT]"};
        declare(table, "zunion", this::union, "the members of several sorted sets", options);
        declare(table, "zinter", this::intersection, "the members that several sorted sets share", options);
        declare(table, "zdiff", this::difference, "the members of the first sorted set that are in no other");
        table.read(
                "zintercard",
                atLeast(2),
                (context, command, reply) -> reply.integer(
                        combine(context, command, 0, this::intersection).members.size()),
                spec -> spec.keys(KeySpec.counted(1).access("RO", "access"))
                        .check(command -> ZsetAlgebraOptions.keys(command, 0))
                        .help(
                                "Returns how many members several sorted sets share.",
                                "numkeys",
                                "key ...",
                                "[LIMIT limit]"));
    }

    private void declare(
            CommandTable.Builder table, String name, SetOperation operation, String what, String... options) {
        KeySpec read = KeySpec.counted(1).access("RO", "access");
        List<String> arguments = new ArrayList<>(List.of("numkeys", "key ..."));
        arguments.addAll(List.of(options));
        arguments.add("[WITHSCORES]");
        table.read(
                name,
                atLeast(2),
                (context, command, reply) -> write(context, reply, combine(context, command, 0, operation)),
                spec -> spec.keys(read)
                        .check(command -> ZsetAlgebraOptions.keys(command, 0))
                        .help("Returns " + what + ".", arguments.toArray(new String[0])));
        arguments.remove("[WITHSCORES]");
        arguments.add(0, "destination");
        table.write(
                name + "store",
                atLeast(3),
                (context, command, reply) -> store(context, command, reply, operation),
                spec -> spec.keys(
                                KeySpec.at(1).access("OW", "update"),
                                KeySpec.counted(2).access("RO", "access"))
                        .flags("denyoom")
                        .check(command -> ZsetAlgebraOptions.keys(command, 1))
                        .help("Stores " + what + ", and returns how many.", arguments.toArray(new String[0])));
    }

    private void store(WriteContext context, Command command, Reply reply, SetOperation operation) {
        CombinedMembers result = combine(context, command, 1, operation);
        reply.integer(sets.replace(context, command.bytes(0), result.members));
        if (database.effects().isRecordingRedis8(context)
                && !result.members.isEmpty()
                && !command.name().equals("zdiffstore")) {
            ZsetAlgebraEffects.describe(database.effects(), command, result.options, result.inputSizes);
        }
    }

    private static void write(ReadContext context, Reply reply, CombinedMembers result) {
        SortedSetCommands.write(context, reply, result.members, result.members.size(), result.options.withScores());
    }

    /** Runs a set operation. As in Redis, a key of the wrong type is reported before an invalid option. */
    private CombinedMembers combine(ReadContext context, Command command, int at, SetOperation operation) {
        NumKeysArgument keys = ZsetAlgebraOptions.keys(command, at);
        List<@Nullable StoredValue> values = new ArrayList<>();
        for (int i = keys.first(); i < keys.end(); i++) {
            StoredValue value = database.find(context, command.bytes(i));
            if (value != null && value.kind() != StoredValue.DataType.SET) {
                // This call throws WRONGTYPE unless the value is a sorted set.
                value.content(StoredValue.DataType.ZSET);
            }
            values.add(value);
        }
        ZsetAlgebraOptions options = ZsetAlgebraOptions.of(command, keys);
        List<WeightedInput> sources = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            StoredValue value = values.get(i);
            StoredValue.DataType kind = value == null ? StoredValue.DataType.ZSET : value.kind();
            sources.add(new WeightedInput(
                    database.fields(value, kind), kind == StoredValue.DataType.ZSET, options.weight(i), options));
        }
        List<SortedSetValue.ScoredMember> members = new ArrayList<>();
        operation
                .apply(sources, options)
                .forEach((name, score) -> members.add(new SortedSetValue.ScoredMember(name, score)));
        members.sort(ORDER);
        return new CombinedMembers(
                members,
                options,
                sources.stream().map(source -> source.fields.size()).toList());
    }

    /** Sorts the inputs by size. Redis adds scores in this order, and the rounding of the sum depends on the order. */
    private static List<WeightedInput> smallestFirst(List<WeightedInput> sources) {
        return sources.stream()
                .sorted(Comparator.comparingLong(source -> source.fields.size()))
                .toList();
    }

    private Map<byte[], Double> union(List<WeightedInput> sources, ZsetAlgebraOptions options) {
        Map<byte[], Double> all = new TreeMap<>(Arrays::compareUnsigned);
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        for (WeightedInput source : smallestFirst(sources)) {
            source.fields.visit(FIRST, (member, marked, bytes, offset, length) -> {
                int before = all.size();
                all.merge(member, source.score(bytes, offset), options::aggregate);
                if (all.size() > before) {
                    allocations.add(member);
                }
                return true;
            });
        }
        return all;
    }

    private Map<byte[], Double> intersection(List<WeightedInput> sources, ZsetAlgebraOptions options) {
        Map<byte[], Double> common = new TreeMap<>(Arrays::compareUnsigned);
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        List<WeightedInput> sorted = smallestFirst(sources);
        sorted.get(0).fields.visit(FIRST, (member, marked, bytes, offset, length) -> {
            Double score = sorted.get(0).score(bytes, offset);
            for (int i = 1; i < sorted.size() && score != null; i++) {
                Double other = sorted.get(i).score(member);
                score = other == null ? null : (Double) options.aggregate(score, other);
            }
            if (score != null) {
                common.put(allocations.add(member), score);
            }
            return options.limit() == 0 || common.size() < options.limit();
        });
        return common;
    }

    private Map<byte[], Double> difference(List<WeightedInput> sources, ZsetAlgebraOptions options) {
        Map<byte[], Double> rest = new TreeMap<>(Arrays::compareUnsigned);
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        WeightedInput first = sources.get(0);
        first.fields.visit(FIRST, (member, marked, bytes, offset, length) -> {
            if (sources.stream().skip(1).allMatch(other -> other.fields.get(member) == null)) {
                rest.put(allocations.add(member), first.score(bytes, offset));
            }
            return true;
        });
        return rest;
    }
}
