package dev.huck.example.clone.command.zset;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.support.RandomSampler;
import dev.huck.example.clone.store.CommandHeapGuard;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import org.jspecify.annotations.Nullable;

/** Commands that add, remove and look up individual members of a sorted set. */
public final class SortedSetCommands {
    private static final StoredValue.DataType KIND = StoredValue.DataType.ZSET;

    private final Database database;
    private final ReadyKeys readyKeys;

    public SortedSetCommands(Database database, ReadyKeys readyKeys) {
        this.database = database;
        this.readyKeys = readyKeys;
    }

    public void declare(CommandTable.Builder table) {
        table.group("sorted-set", "@sortedset");
        table.write(
                "zadd",
                atLeast(3),
                this::zadd,
                spec -> spec.keys(KeySpec.at(1).access("RW", "update"))
                        .flags("denyoom", "fast")
                        .check(ZaddOptions::of)
                        .help(
                                "Sets the scores of members and returns how many are new.",
                                "key",
                                "[NX|XX]",
                                "[GT|LT]",
                                "[CH]",
                                "[INCR]",
                                "score member ..."));
        table.write(
                "zincrby",
                arity(3),
                this::zadd,
                spec -> spec.keys(1, 1, 1)
                        .flags("denyoom", "fast")
                        .check(ZaddOptions::of)
                        .help("Increments the score of a member.", "key", "increment", "member"));
        table.write(
                "zrem",
                atLeast(2),
                this::zrem,
                spec -> spec.keys(KeySpec.at(1).access("RW", "delete"))
                        .flags("fast")
                        .help("Removes members and returns how many there were.", "key", "member ..."));
        table.read(
                "zcard",
                arity(1),
                this::zcard,
                spec -> spec.keys(KeySpec.at(1).access("RO"))
                        .flags("fast")
                        .help("Returns the number of members.", "key"));
        table.read(
                "zscore",
                arity(2),
                this::zscore,
                spec -> spec.keys(1, 1, 1).flags("fast").help("Returns the score of a member.", "key", "member"));
        table.read(
                "zmscore",
                atLeast(2),
                this::zmscore,
                spec -> spec.keys(1, 1, 1)
                        .flags("fast")
                        .help("Returns the scores of several members.", "key", "member ..."));
        declareRank(table, "zrank", false, "Returns how many members come before one.");
        declareRank(table, "zrevrank", true, "Returns how many members come after one.");
        table.read(
                "zrandmember",
                atLeast(1),
                this::zrandmember,
                spec -> spec.keys(1, 1, 1)
                        .check(command -> RandomSampler.check(command, "withscores"))
                        .help("Returns random members.", "key", "[count [WITHSCORES]]"));
    }

    private void declareRank(CommandTable.Builder table, String name, boolean fromEnd, String help) {
        table.read(
                name,
                atLeast(2),
                (context, command, reply) -> rank(context, command, reply, fromEnd),
                spec -> spec.keys(1, 1, 1).flags("fast").help(help, "key", "member", "[WITHSCORE]"));
    }

    /** Returns the sorted set at a key, or an empty sorted set if the key does not exist. */
    public static SortedSetValue find(Database database, ReadContext context, byte[] key) {
        return of(database, database.find(context, key));
    }

    public static SortedSetValue of(Database database, @Nullable StoredValue value) {
        return new SortedSetValue(database.elements(), database.fields(value, KIND));
    }

    public void zadd(WriteContext context, Command command, Reply reply) {
        ZaddOptions options = ZaddOptions.of(command);
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        SortedSetValue members = of(database, old);
        long added = 0;
        long updated = 0;
        Double last = null;
        for (int i = options.first(); i < command.count(); i += 2) {
            byte[] member = command.bytes(i + 1);
            Double before = members.score(member);
            last = options.score(before, ScoreCodec.parse(command.bytes(i)));
            if (last != null && !last.equals(before)) {
                members.replace(member, before, last);
                added += before == null ? 1 : 0;
                updated += before == null ? 0 : 1;
            }
        }
        if (added + updated > 0) {
            store(context, key, old, members);
        }
        if (!options.has(ZaddOptions.ZaddFlag.INCR)) {
            reply.integer(options.has(ZaddOptions.ZaddFlag.CH) ? added + updated : added);
        } else if (last == null) {
            reply.nil();
        } else {
            reply.decimal(ScoreCodec.text(context, last));
        }
    }

    /**
     * Stores a changed sorted set, and wakes blocked clients if the key is new.
     *
     * @param old the previous value of the key; null if the key did not exist
     */
    void store(WriteContext context, byte[] key, @Nullable StoredValue old, SortedSetValue members) {
        database.store(context, key, old, KIND, members.scores());
        if (old == null) {
            readyKeys.markReady(context, key, KIND);
        }
    }

    /** Replaces any value of a key with a new sorted set, and returns the size of that set. */
    public long replace(WriteContext context, byte[] key, Iterable<SortedSetValue.ScoredMember> members) {
        CommandHeapGuard.AllocationCounter allocations = database.memoryGuard().newCounter();
        members.forEach(member -> allocations.add(member.name()));
        allocations.checkGrowth();
        SortedSetValue target = of(database, null);
        members.forEach(member -> target.put(member.name(), member.score()));
        database.replace(context, key, KIND, target.scores());
        if (target.size() > 0) {
            readyKeys.markReady(context, key, KIND);
        }
        return target.size();
    }

    private void zrem(WriteContext context, Command command, Reply reply) {
        byte[] key = command.bytes(0);
        StoredValue old = database.find(context, key);
        SortedSetValue members = of(database, old);
        long removed = 0;
        for (int i = 1; i < command.count(); i++) {
            removed += members.remove(command.bytes(i)) ? 1 : 0;
        }
        if (removed > 0) {
            store(context, key, old, members);
        }
        reply.integer(removed);
    }

    private void zcard(ReadContext context, Command command, Reply reply) {
        reply.integer(find(database, context, command.bytes(0)).size());
    }

    private void zscore(ReadContext context, Command command, Reply reply) {
        scoreOrNil(context, reply, find(database, context, command.bytes(0)).score(command.bytes(1)));
    }

    private void zmscore(ReadContext context, Command command, Reply reply) {
        SortedSetValue members = find(database, context, command.bytes(0));
        reply.array(command.count() - 1);
        for (int i = 1; i < command.count(); i++) {
            scoreOrNil(context, reply, members.score(command.bytes(i)));
        }
    }

    private static void scoreOrNil(ReadContext context, Reply reply, @Nullable Double score) {
        if (score == null) {
            reply.nil();
        } else {
            reply.decimal(ScoreCodec.text(context, score));
        }
    }

    private void rank(ReadContext context, Command command, Reply reply, boolean fromEnd) {
        if (command.count() > 3) {
            throw CommandException.wrongNumberOfArguments(command);
        }
        boolean withScore = command.count() == 3;
        if (withScore && !command.is(2, "withscore")) {
            throw CommandException.syntax();
        }
        SortedSetValue members = find(database, context, command.bytes(0));
        byte[] member = command.bytes(1);
        byte[] score = members.scores().get(member);
        if (score == null && withScore) {
            reply.nilArray();
        } else if (score == null) {
            reply.nil();
        } else {
            long rank = members.rank(SortedSetValue.orderKey(score, member));
            if (withScore) {
                reply.array(2);
            }
            reply.integer(fromEnd ? members.size() - 1 - rank : rank);
            if (withScore) {
                scoreOrNil(context, reply, ScoreCodec.decode(score, 0));
            }
        }
    }

    private void zrandmember(ReadContext context, Command command, Reply reply) {
        SortedSetValue members = find(database, context, command.bytes(0));
        RandomSampler.write(
                context,
                command,
                reply,
                database.memoryGuard(),
                members.scores(),
                member -> scoreOrNil(context, reply, members.score(member)));
    }

    /** Writes members to the reply, with their scores if requested. */
    static void write(
            ReadContext context,
            Reply reply,
            Iterable<SortedSetValue.ScoredMember> members,
            int count,
            boolean withScores) {
        if (withScores) {
            reply.pairs(count);
        } else {
            reply.array(count);
        }
        for (SortedSetValue.ScoredMember member : members) {
            if (withScores) {
                reply.pair();
            }
            reply.bulk(member.name());
            if (withScores) {
                reply.decimal(ScoreCodec.text(context, member.score()));
            }
        }
    }
}
