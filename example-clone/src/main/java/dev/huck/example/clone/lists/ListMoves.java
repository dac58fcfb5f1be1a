package dev.huck.example.clone.lists;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.common.MultiPop;
import dev.huck.example.clone.common.MultiPops;
import dev.huck.example.clone.common.PutBack;
import dev.huck.example.clone.common.Redelivery;
import dev.huck.example.clone.common.Waiting;
import dev.huck.example.clone.data.Database;
import dev.huck.example.clone.data.ListValue;
import dev.huck.example.clone.data.Queues;
import dev.huck.example.clone.data.Range;
import dev.huck.example.clone.data.Value;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.KeySpec;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Commands that pop from one of several lists or move an element between lists, including the blocking variants. */
public final class ListMoves {
    private static final Value.Kind KIND = Value.Kind.LIST;

    private final Database database;
    private final Lists lists;
    private final Queues queues;
    private final Waiting waiting;
    private final PutBack backLeft;
    private final PutBack backRight;

    public ListMoves(Database database, Lists lists, Queues queues, Redelivery redelivery) {
        this.database = database;
        this.lists = lists;
        this.queues = queues;
        waiting = new Waiting(database, queues);
        backLeft = putBack(redelivery, "lpush-back", true);
        backRight = putBack(redelivery, "rpush-back", false);
    }

    private PutBack putBack(Redelivery redelivery, String name, boolean atLeft) {
        return new PutBack(database, redelivery, name, (context, key, old, elements) -> {
            ListValue list = old == null ? database.newList() : database.list(old);
            elements.forEach(element -> list.push(element, atLeft));
            lists.store(context, key, old, list);
        });
    }

    /** The end of the source list to pop from, and the end of the destination list to push to. */
    private record Move(boolean fromLeft, boolean toLeft) {
        static Move of(Command lmove) {
            return new Move(isLeft(lmove, 2), isLeft(lmove, 3));
        }

        private static boolean isLeft(Command command, int argument) {
            boolean isLeft = command.is(argument, "left");
            if (!isLeft && !command.is(argument, "right")) {
                throw CommandException.syntax();
            }
            return isLeft;
        }
    }

    public void declare(CommandTable.Builder table) {
        table.group("list", "@list");
        KeySpec source = KeySpec.at(1).access("RW", "access", "delete");
        KeySpec destination = KeySpec.at(2).access("RW", "insert");
        String[] ends = {"source", "destination", "LEFT|RIGHT", "LEFT|RIGHT"};
        table.write(
                "lmove",
                arity(4),
                (context, command, reply) -> move(context, command, reply, Move.of(command)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom")
                        .check(Move::of)
                        .help("Moves the element at one end of a list to an end of another.", ends));
        table.write(
                "rpoplpush",
                arity(2),
                (context, command, reply) -> move(context, command, reply, new Move(false, true)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom")
                        .help(
                                "Moves the last element of a list to the beginning of another.",
                                "source",
                                "destination"));
        declarePop(table, "blpop", true, "Removes and returns the first element of a list, or waits for one.");
        declarePop(table, "brpop", false, "Removes and returns the last element of a list, or waits for one.");
        backLeft.declare(table);
        backRight.declare(table);
        MultiPops many = new MultiPops(waiting, KIND, "left", "right", this::takeMany);
        table.write("lmpop", atLeast(3), many::pop, spec -> spec.keys(
                        KeySpec.counted(1).access("RW", "access", "delete"))
                .check(many::check)
                .help(
                        "Removes and returns elements of the first list that has any.",
                        "numkeys",
                        "key ...",
                        "LEFT|RIGHT",
                        "[COUNT count]"));
        table.blocking("blmpop", atLeast(4), many::popOrWait, spec -> spec.keys(
                        KeySpec.counted(2).access("RW", "access", "delete"))
                .check(many::checkWaiting)
                .help(
                        "Does the same as LMPOP, or waits for an element.",
                        "timeout",
                        "numkeys",
                        "key ...",
                        "LEFT|RIGHT",
                        "[COUNT count]"));
        table.blocking(
                "blmove",
                arity(5),
                (context, command, reply) -> moveOrWait(context, command, reply, Move.of(command)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom", "noscript")
                        .check(command -> {
                            Move.of(command);
                            patience(command);
                        })
                        .help("Does the same as LMOVE, or waits for an element.", with(ends, "timeout")));
        table.blocking(
                "brpoplpush",
                arity(3),
                (context, command, reply) -> moveOrWait(context, command, reply, new Move(false, true)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom", "noscript")
                        .check(ListMoves::patience)
                        .help(
                                "Does the same as RPOPLPUSH, or waits for an element.",
                                "source",
                                "destination",
                                "timeout"));
    }

    private static String[] with(String[] words, String last) {
        String[] all = Arrays.copyOf(words, words.length + 1);
        all[words.length] = last;
        return all;
    }

    private void declarePop(CommandTable.Builder table, String name, boolean atLeft, String help) {
        table.blocking(
                name,
                atLeast(2),
                (context, command, reply) -> popOrWait(context, command, reply, atLeft),
                spec -> spec.keys(KeySpec.range(1, -2, 1).access("RW", "access", "delete"))
                        .flags("noscript")
                        .check(ListMoves::patience)
                        .help(help, "key ...", "timeout"));
    }

    private static Duration patience(Command command) {
        return Waiting.patience(command, command.count() - 1);
    }

    private void move(WriteContext context, Command command, Reply reply, Move move) {
        Value value = database.find(context, command.bytes(0));
        if (value == null) {
            reply.nil();
        } else {
            reply.bulk(move(context, command, value, move));
        }
    }

    /** Moves an element from the source list to the list at the command's second key. */
    private byte[] move(WriteContext context, Command command, Value value, Move move) {
        byte[] from = command.bytes(0);
        byte[] to = command.bytes(1);
        ListValue list = database.list(value);
        byte[] element =
                list.elements(new Range(move.fromLeft ? 0 : list.size() - 1, 1)).get(0);
        if (Arrays.equals(from, to)) {
            list.cut(1, move.fromLeft);
            list.push(element, move.toLeft);
            lists.store(context, from, value, list);
            return element;
        }
        Value other = database.find(context, to);
        ListValue target = other == null ? database.newList() : database.list(other);
        list.cut(1, move.fromLeft);
        lists.store(context, from, value, list);
        target.push(element, move.toLeft);
        lists.store(context, to, other, target);
        return element;
    }

    private void moveOrWait(WriteContext context, Command command, Reply reply, Move move) {
        byte[] key = waiting.available(context, command, 0, 1, KIND);
        Value value = key == null ? null : database.find(context, key);
        if (value != null) {
            reply.bulk(move(context, command, value, move));
        } else if (queues.inTransaction()) {
            reply.nil();
        } else if (!waiting.begins(context, command, 0, 1, KIND, patience(command))) {
            reply.nilArray();
        }
    }

    private void popOrWait(WriteContext context, Command command, Reply reply, boolean atLeft) {
        int keys = command.count() - 1;
        byte[] key = waiting.available(context, command, 0, keys, KIND);
        Value value = key == null ? null : database.find(context, key);
        if (key != null && value != null) {
            reply.array(2);
            reply.bulk(key);
            reply.bulk(take(context, key, value, atLeft, 1).get(0));
        } else if (!waiting.begins(context, command, 0, keys, KIND, patience(command))) {
            reply.nilArray();
        }
    }

    private List<byte[]> take(WriteContext context, byte[] key, Value value, boolean atLeft, long count) {
        List<byte[]> taken = lists.take(context, key, value, atLeft, count);
        (atLeft ? backLeft : backRight).prepare(context, key, value, taken, List::of);
        return taken;
    }

    private Consumer<Reply> takeMany(WriteContext context, byte[] key, MultiPop pop) {
        Value value = Objects.requireNonNull(database.find(context, key));
        List<byte[]> elements = take(context, key, value, pop.fromStart(), pop.count());
        return reply -> {
            reply.array(elements.size());
            elements.forEach(reply::bulk);
        };
    }
}
