package dev.huck.example.clone.sorted;

import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.common.Arguments;
import dev.huck.example.clone.common.MultiPop;
import dev.huck.example.clone.common.MultiPops;
import dev.huck.example.clone.common.PutBack;
import dev.huck.example.clone.common.Redelivery;
import dev.huck.example.clone.common.Waiting;
import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Range;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Commands that pop the sorted set members with the lowest or highest scores, including the blocking variants. */
public final class SortedSetPops {
    private static final Value.Kind KIND = Value.Kind.ZSET;
    private static final KeySpec TAKEN = KeySpec.at(1).access("RW", "access", "delete");

    private final Database database;
    private final SortedSets sets;
    private final Waiting waiting;
    private final PutBack back;

    public SortedSetPops(Database database, SortedSets sets, Queues queues, Redelivery redelivery) {
        this.database = database;
        this.sets = sets;
        waiting = new Waiting(database, queues);
        back = new PutBack(database, redelivery, "zadd-back", this::putBack);
    }

    public void declare(CommandTable.Builder table) {
        table.group("sorted-set", "@sortedset");
        declare(table, "zpopmin", true, "the members with the lowest scores");
        declare(table, "zpopmax", false, "the members with the highest scores");
        declareWaiting(table, "bzpopmin", true, "lowest");
        declareWaiting(table, "bzpopmax", false, "highest");
        back.declare(table);
        MultiPops many = new MultiPops(waiting, KIND, "min", "max", this::takeMany);
        table.write("zmpop", atLeast(3), many::pop, spec -> spec.keys(
                        KeySpec.counted(1).access("RW", "access", "delete"))
                .check(many::check)
                .help(
                        "Removes and returns members of the first sorted set that has any.",
                        "numkeys",
                        "key ...",
                        "MIN|MAX",
                        "[COUNT count]"));
        table.blocking("bzmpop", atLeast(4), many::popOrWait, spec -> spec.keys(
                        KeySpec.counted(2).access("RW", "access", "delete"))
                .check(many::checkWaiting)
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
                name, atLeast(1), (context, command, reply) -> pop(context, command, reply, fromMin), spec -> spec.keys(
                                TAKEN)
                        .flags("fast")
                        .check(SortedSetPops::checkCount)
                        .help("Removes and returns " + what + ".", "key", "[count]"));
    }

    private void declareWaiting(CommandTable.Builder table, String name, boolean fromMin, String which) {
        table.blocking(
                name,
                atLeast(2),
                (context, command, reply) -> popOrWait(context, command, reply, fromMin),
                spec -> spec.keys(KeySpec.range(1, -2, 1).access("RW", "access", "delete"))
                        .flags("noscript", "fast")
                        .check(command -> Waiting.patience(command, command.count() - 1))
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
            Arguments.positive(zpop, 1);
        }
    }

    private void pop(WriteContext context, Command command, Reply reply, boolean fromMin) {
        boolean isOne = command.count() == 1;
        List<SortedMembers.Member> taken =
                take(context, command.bytes(0), fromMin, isOne ? 1 : Arguments.positive(command, 1));
        if (isOne && !taken.isEmpty()) {
            reply.array(2);
            write(reply, taken.get(0));
        } else {
            SortedSets.write(reply, taken, taken.size(), true);
        }
    }

    private static void write(Reply reply, SortedMembers.Member member) {
        reply.bulk(member.name());
        reply.decimal(Score.text(member.score()));
    }

    private List<SortedMembers.Member> take(WriteContext context, byte[] key, boolean fromMin, long count) {
        Value old = database.find(context, key);
        SortedMembers members = SortedSets.of(database, old);
        long taken = Math.min(count, members.size());
        List<SortedMembers.Member> found = members.members(new Range(fromMin ? 0 : members.size() - taken, taken));
        database.room().checkPop(found, member -> member.name().length, 3);
        if (!fromMin) {
            Collections.reverse(found);
        }
        found.forEach(member -> members.remove(member.name()));
        if (old != null && taken > 0) {
            sets.store(context, key, old, members);
            back.prepare(context, key, old, found, SortedSetPops::scoreAndName);
        }
        return found;
    }

    private static List<byte[]> scoreAndName(SortedMembers.Member member) {
        return List.of(Score.text(member.score()).getBytes(StandardCharsets.US_ASCII), member.name());
    }

    /** Restores popped members. A member that has been added again in the meantime keeps its new score. */
    private void putBack(WriteContext context, byte[] key, @Nullable Value old, List<byte[]> scoresAndNames) {
        if (scoresAndNames.size() % 2 != 0) {
            throw CommandException.syntax();
        }
        List<SortedMembers.Member> taken = new ArrayList<>();
        for (int i = 0; i < scoresAndNames.size(); i += 2) {
            taken.add(new SortedMembers.Member(scoresAndNames.get(i + 1), Score.parse(scoresAndNames.get(i))));
        }
        SortedMembers members = SortedSets.of(database, old);
        for (SortedMembers.Member member : taken) {
            if (members.score(member.name()) == null) {
                members.put(member.name(), member.score());
            }
        }
        sets.store(context, key, old, members);
    }

    private void popOrWait(WriteContext context, Command command, Reply reply, boolean fromMin) {
        int keys = command.count() - 1;
        byte[] key = waiting.available(context, command, 0, keys, KIND);
        if (key != null) {
            reply.array(3);
            reply.bulk(key);
            write(reply, take(context, key, fromMin, 1).get(0));
        } else if (!waiting.begins(context, command, 0, keys, KIND, Waiting.patience(command, keys))) {
            reply.nilArray();
        }
    }

    private Consumer<Reply> takeMany(WriteContext context, byte[] key, MultiPop pop) {
        List<SortedMembers.Member> taken = take(context, key, pop.fromStart(), pop.count());
        return reply -> {
            reply.array(taken.size());
            for (SortedMembers.Member member : taken) {
                reply.array(2);
                write(reply, member);
            }
        };
    }
}
