package dev.huck.example.clone.command.zset;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.blocking.BlockingPops;
import dev.huck.example.clone.command.blocking.MultiPopArguments;
import dev.huck.example.clone.command.blocking.MultiPopHandlers;
import dev.huck.example.clone.command.blocking.PopRedelivery;
import dev.huck.example.clone.command.blocking.RequeueUndeliveredPopCommand;
import dev.huck.example.clone.command.support.NumericArguments;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Commands that pop the sorted set members with the lowest or highest scores, including the blocking variants. */
public final class SortedSetPopCommands {
    private static final StoredValue.DataType KIND = StoredValue.DataType.ZSET;
    private static final KeySpec TAKEN = KeySpec.at(1).access("RW", "access", "delete");

    private final Database database;
    private final SortedSetCommands sets;
    private final BlockingPops blocking;
    private final RequeueUndeliveredPopCommand pushBackCommand;

    public SortedSetPopCommands(
            Database database, SortedSetCommands sets, ReadyKeys readyKeys, PopRedelivery redelivery) {
        this.database = database;
        this.sets = sets;
        blocking = new BlockingPops(database, readyKeys);
        pushBackCommand = new RequeueUndeliveredPopCommand(
                database, redelivery, "zadd-back", List.of("ZADD", "NX"), this::pushBack);
    }

    public void declare(CommandTable.Builder table) {
        table.group("sorted-set", "@sortedset");
        declare(table, "zpopmin", true, "the members with the lowest scores");
        declare(table, "zpopmax", false, "the members with the highest scores");
        declareBlocking(table, "bzpopmin", true, "lowest");
        declareBlocking(table, "bzpopmax", false, "highest");
        pushBackCommand.declare(table);
        MultiPopHandlers many = new MultiPopHandlers(blocking, KIND, "min", "max", this::takeMany);
        table.write(
                "zmpop",
                atLeast(3),
                many::pop,
                spec -> spec.keys(KeySpec.counted(1).access("RW", "access", "delete"))
                        .check(many::check)
                        .help(
                                "Removes and returns members of the first sorted set that has any.",
                                "numkeys",
                                "key ...",
                                "MIN|MAX",
                                "[COUNT count]"));
        table.blocking(
                "bzmpop",
                atLeast(4),
                many::popOrBlock,
                spec -> spec.keys(KeySpec.counted(2).access("RW", "access", "delete"))
                        .check(many::checkBlocking)
                        .help(
                                "Does the same as ZMPOP, or waits for a member.",
                                "timeout",
                                "numkeys",
                                "key ...",
                                "MIN|MAX",
                                "[COUNT count]"));
    }

    private void declare(CommandTable.Builder table, String name, boolean fromMin, String what) {
        table.write(
                name,
                atLeast(1),
                (context, command, reply) -> pop(context, command, reply, fromMin),
                spec -> spec.keys(TAKEN)
                        .flags("fast")
                        .check(SortedSetPopCommands::checkCount)
                        .help("Removes and returns " + what + ".", "key", "[count]"));
    }

    private void declareBlocking(CommandTable.Builder table, String name, boolean fromMin, String which) {
        table.blocking(
                name,
                atLeast(2),
                (context, command, reply) -> popOrBlock(context, command, reply, fromMin),
                spec -> spec.keys(KeySpec.range(1, -2, 1).access("RW", "access", "delete"))
                        .flags("fast")
                        .check(command -> BlockingPops.timeout(command, command.count() - 1))
                        .help(
                                "Removes and returns the member with the " + which + " score, or waits for one.",
                                "key ...",
                                "timeout"));
    }

    private static void checkCount(Command zpop) {
        if (zpop.count() > 2) {
            throw CommandException.syntax();
        }
        if (zpop.count() == 2) {
            NumericArguments.nonNegative(zpop, 1);
        }
    }

    private void pop(WriteContext context, Command command, Reply reply, boolean fromMin) {
        boolean isOne = command.count() == 1;
        List<SortedSetValue.ScoredMember> taken =
                take(context, command.bytes(0), fromMin, isOne ? 1 : NumericArguments.nonNegative(command, 1));
        if (isOne && !taken.isEmpty()) {
            reply.array(2);
            write(context, reply, taken.get(0));
        } else {
            SortedSetCommands.write(context, reply, taken, taken.size(), true);
        }
    }

    private static void write(WriteContext context, Reply reply, SortedSetValue.ScoredMember member) {
        reply.bulk(member.name());
        reply.decimal(ScoreCodec.text(context, member.score()));
    }

    private List<SortedSetValue.ScoredMember> take(WriteContext context, byte[] key, boolean fromMin, long count) {
        StoredValue old = database.find(context, key);
        SortedSetValue members = SortedSetCommands.of(database, old);
        long taken = Math.min(count, members.size());
        List<SortedSetValue.ScoredMember> found =
                members.members(new IndexRange(fromMin ? 0 : members.size() - taken, taken));
        database.memoryGuard().checkPop(found, member -> member.name().length, 3);
        if (!fromMin) {
            Collections.reverse(found);
        }
        found.forEach(member -> members.remove(member.name()));
        if (old != null && taken > 0) {
            sets.store(context, key, old, members);
            pushBackCommand.prepare(context, key, old, found, SortedSetPopCommands::scoreAndName);
        }
        return found;
    }

    private static List<byte[]> scoreAndName(SortedSetValue.ScoredMember member) {
        return List.of(ScoreCodec.text(member.score()).getBytes(StandardCharsets.US_ASCII), member.name());
    }

    /** Restores popped members. A member that has been added again in the meantime keeps its new score. */
    private void pushBack(WriteContext context, byte[] key, @Nullable StoredValue old, List<byte[]> scoresAndNames) {
        if (scoresAndNames.size() % 2 != 0) {
            throw CommandException.syntax();
        }
        List<SortedSetValue.ScoredMember> taken = new ArrayList<>();
        for (int i = 0; i < scoresAndNames.size(); i += 2) {
            taken.add(new SortedSetValue.ScoredMember(
                    scoresAndNames.get(i + 1), ScoreCodec.parse(scoresAndNames.get(i))));
        }
        SortedSetValue members = SortedSetCommands.of(database, old);
        for (SortedSetValue.ScoredMember member : taken) {
            if (members.score(member.name()) == null) {
                members.put(member.name(), member.score());
            }
        }
        sets.store(context, key, old, members);
    }

    private void popOrBlock(WriteContext context, Command command, Reply reply, boolean fromMin) {
        int keys = command.count() - 1;
        byte[] key = blocking.findReadyKey(context, command, 0, keys, KIND);
        if (key != null) {
            SortedSetValue.ScoredMember member = take(context, key, fromMin, 1).get(0);
            reply.array(3);
            reply.bulk(key);
            write(context, reply, member);
        } else if (!blocking.tryBlock(context, command, 0, keys, KIND, BlockingPops.timeout(command, keys))) {
            reply.nilArray();
        }
    }

    private Consumer<Reply> takeMany(WriteContext context, byte[] key, MultiPopArguments pop) {
        List<SortedSetValue.ScoredMember> taken = take(context, key, pop.fromStart(), pop.count());
        return reply -> {
            reply.array(taken.size());
            for (SortedSetValue.ScoredMember member : taken) {
                reply.array(2);
                write(context, reply, member);
            }
        };
    }
}
