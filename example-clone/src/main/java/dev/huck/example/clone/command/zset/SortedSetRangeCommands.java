package dev.huck.example.clone.command.zset;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Commands that read, count, store or remove a range of sorted set members, selected by rank, by score or
 * lexicographically.
 */
public final class SortedSetRangeCommands {
    private final Database database;
    private final SortedSetCommands sets;

    public SortedSetRangeCommands(Database database, SortedSetCommands sets) {
        this.database = database;
        this.sets = sets;
    }

    public void declare(CommandTable.Builder table) {
        table.group("sorted-set", "@sortedset");
        String[] any = {"[BYSCORE|BYLEX]", "[REV]", "[LIMIT offset count]"};
        String scores = "[WITHSCORES]";
        declare(table, "zrange", null, null, "key", "from", "to", any[0], any[1], any[2], scores);
        declare(table, "zrevrange", ZsetRange.RangeType.RANK, true, "key", "start", "stop", scores);
        declare(table, "zrangebyscore", ZsetRange.RangeType.SCORE, false, "key", "min", "max", scores, any[2]);
        declare(table, "zrevrangebyscore", ZsetRange.RangeType.SCORE, true, "key", "max", "min", scores, any[2]);
        declare(table, "zrangebylex", ZsetRange.RangeType.LEX, false, "key", "min", "max", any[2]);
        declare(table, "zrevrangebylex", ZsetRange.RangeType.LEX, true, "key", "max", "min", any[2]);
        table.write(
                "zrangestore",
                atLeast(4),
                this::store,
                spec -> spec.keys(
                                KeySpec.at(1).access("OW", "update"),
                                KeySpec.at(2).access("RO", "access"))
                        .flags("denyoom")
                        .check(command -> ZrangeOptions.of(command, 1, null, null))
                        .help(
                                "Stores the members that ZRANGE would return, and returns how many.",
                                "destination",
                                "source",
                                "from",
                                "to",
                                any[0],
                                any[1],
                                any[2]));
        declareCount(
                table,
                "zcount",
                ZsetRange.RangeType.SCORE,
                "Returns how many members have a score from one to another.");
        declareCount(
                table, "zlexcount", ZsetRange.RangeType.LEX, "Returns how many members are from one text to another.");
        declareRemoval(
                table,
                "zremrangebyrank",
                ZsetRange.RangeType.RANK,
                "Removes members by their positions.",
                "start",
                "stop");
        declareRemoval(
                table, "zremrangebyscore", ZsetRange.RangeType.SCORE, "Removes members by their scores.", "min", "max");
        declareRemoval(
                table,
                "zremrangebylex",
                ZsetRange.RangeType.LEX,
                "Removes the members from one text to another.",
                "min",
                "max");
    }

    private void declare(
            CommandTable.Builder table,
            String name,
            ZsetRange.@Nullable RangeType by,
            @Nullable Boolean fromEnd,
            String... arguments) {
        table.read(
                name,
                atLeast(3),
                (context, command, reply) -> {
                    ZrangeOptions options = ZrangeOptions.of(command, 0, by, fromEnd);
                    List<SortedSetValue.ScoredMember> found =
                            options.of(SortedSetCommands.find(database, context, command.bytes(0)));
                    SortedSetCommands.write(context, reply, found, found.size(), options.withScores());
                },
                spec -> spec.keys(1, 1, 1)
                        .check(command -> ZrangeOptions.of(command, 0, by, fromEnd))
                        .help("Returns members from one position, score or text to another.", arguments));
    }

    private void store(WriteContext context, Command command, Reply reply) {
        ZrangeOptions options = ZrangeOptions.of(command, 1, null, null);
        SortedSetValue source = SortedSetCommands.find(database, context, command.bytes(1));
        IndexRange ranks = database.effects().isRecordingRedis8(context) ? options.ranks(source) : null;
        reply.integer(sets.replace(context, command.bytes(0), options.of(source)));
        if (ranks != null && ranks.count() > 0) {
            database.effects().describe("ZRANGESTORE", command.bytes(0), command.bytes(1), ranks.from(), last(ranks));
        } else {
            database.effects().sendResult();
        }
    }

    /** Followers get a range by its ranks, because servers disagree on a lexicographic range if the scores differ. */
    private static long last(IndexRange ranks) {
        return ranks.from() + ranks.count() - 1;
    }

    private void declareCount(CommandTable.Builder table, String name, ZsetRange.RangeType by, String help) {
        table.read(
                name,
                arity(3),
                (context, command, reply) -> reply.integer(by.of(command, 1, 2)
                        .resolve(SortedSetCommands.find(database, context, command.bytes(0)), false)
                        .count()),
                spec -> spec.keys(1, 1, 1)
                        .flags("fast")
                        .check(command -> by.of(command, 1, 2))
                        .help(help, "key", "min", "max"));
    }

    private void declareRemoval(
            CommandTable.Builder table, String name, ZsetRange.RangeType by, String help, String from, String to) {
        table.write(
                name,
                arity(3),
                (context, command, reply) -> remove(context, command, reply, by.of(command, 1, 2)),
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete"))
                        .check(command -> by.of(command, 1, 2))
                        .help(help, "key", from, to));
    }

    private void remove(WriteContext context, Command command, Reply reply, ZsetRange selection) {
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        SortedSetValue members = SortedSetCommands.of(database, old);
        IndexRange range = selection.resolve(members, false);
        members.remove(range);
        if (range.count() > 0) {
            sets.store(context, key, old, members);
            if (database.effects().isRecordingRedis8(context)) {
                database.effects().describe("ZREMRANGEBYRANK", key, range.from(), last(range));
            }
        }
        reply.integer(range.count());
    }
}
