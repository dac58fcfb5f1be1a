package dev.huck.example.clone.command.list;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.example.clone.command.blocking.BlockingPops;
import dev.huck.example.clone.command.blocking.MultiPopArguments;
import dev.huck.example.clone.command.blocking.MultiPopHandlers;
import dev.huck.example.clone.command.blocking.PopRedelivery;
import dev.huck.example.clone.command.blocking.RequeueUndeliveredPopCommand;
import dev.huck.example.clone.store.Database;
import dev.huck.example.clone.store.IndexRange;
import dev.huck.example.clone.store.ListValue;
import dev.huck.example.clone.store.ReadyKeys;
import dev.huck.example.clone.store.StoredValue;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.WriteContext;
import dev.huck.raft.api.command.KeySpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Commands that pop from one of several lists or move an element between lists, including the blocking variants. */
public final class ListMoveAndPopCommands {
    private static final StoredValue.DataType KIND = StoredValue.DataType.LIST;

    private final Database database;
    private final ListCommands lists;
    private final ReadyKeys readyKeys;
    private final BlockingPops blocking;
    private final RequeueUndeliveredPopCommand pushBackLeft;
    private final RequeueUndeliveredPopCommand pushBackRight;

    public ListMoveAndPopCommands(
            Database database, ListCommands lists, ReadyKeys readyKeys, PopRedelivery redelivery) {
        this.database = database;
        this.lists = lists;
        this.readyKeys = readyKeys;
        blocking = new BlockingPops(database, readyKeys);
        pushBackLeft = pushBackCommand(redelivery, "lpush-back", true);
        pushBackRight = pushBackCommand(redelivery, "rpush-back", false);
    }

    private RequeueUndeliveredPopCommand pushBackCommand(PopRedelivery redelivery, String name, boolean atLeft) {
        return new RequeueUndeliveredPopCommand(
                database, redelivery, name, List.of(atLeft ? "LPUSH" : "RPUSH"), (context, key, old, elements) -> {
                    ListValue list = old == null ? database.newList() : database.list(old);
                    elements.forEach(element -> list.push(element, atLeft));
                    lists.store(context, key, old, list);
                });
    }

    /** The end of the source list to pop from, and the end of the destination list to push to. */
    private record MoveDirection(boolean fromLeft, boolean toLeft) {
        static MoveDirection of(Command lmove) {
            return new MoveDirection(isLeft(lmove, 2), isLeft(lmove, 3));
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
                (context, command, reply) -> move(context, command, reply, MoveDirection.of(command)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom")
                        .check(MoveDirection::of)
                        .help("Moves the element at one end of a list to an end of another.", ends));
        table.write(
                "rpoplpush",
                arity(2),
                (context, command, reply) -> move(context, command, reply, new MoveDirection(false, true)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom")
                        .help(
                                "Moves the last element of a list to the beginning of another.",
                                "source",
                                "destination"));
        declarePop(table, "blpop", true, "Removes and returns the first element of a list, or waits for one.");
        declarePop(table, "brpop", false, "Removes and returns the last element of a list, or waits for one.");
        pushBackLeft.declare(table);
        pushBackRight.declare(table);
        MultiPopHandlers many = new MultiPopHandlers(blocking, KIND, "left", "right", this::takeMany);
        table.write(
                "lmpop",
                atLeast(3),
                many::pop,
                spec -> spec.keys(KeySpec.counted(1).access("RW", "access", "delete"))
                        .check(many::check)
                        .help(
                                "Removes and returns elements of the first list that has any.",
                                "numkeys",
                                "key ...",
                                "LEFT|RIGHT",
                                "[COUNT count]"));
        table.blocking(
                "blmpop",
                atLeast(4),
                many::popOrBlock,
                spec -> spec.keys(KeySpec.counted(2).access("RW", "access", "delete"))
                        .check(many::checkBlocking)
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
                (context, command, reply) -> moveOrBlock(context, command, reply, MoveDirection.of(command)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom")
                        .check(command -> {
                            MoveDirection.of(command);
                            timeout(command);
                        })
                        .help("Does the same as LMOVE, or waits for an element.", with(ends, "timeout")));
        table.blocking(
                "brpoplpush",
                arity(3),
                (context, command, reply) -> moveOrBlock(context, command, reply, new MoveDirection(false, true)),
                spec -> spec.keys(source, destination)
                        .flags("denyoom")
                        .check(ListMoveAndPopCommands::timeout)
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
                (context, command, reply) -> popOrBlock(context, command, reply, atLeft),
                spec -> spec.keys(KeySpec.range(1, -2, 1).access("RW", "access", "delete"))
                        .check(ListMoveAndPopCommands::timeout)
                        .help(help, "key ...", "timeout"));
    }

    private static Duration timeout(Command command) {
        return BlockingPops.timeout(command, command.count() - 1);
    }

    private void move(WriteContext context, Command command, Reply reply, MoveDirection move) {
        StoredValue value = database.find(context, command.bytes(0));
        if (value == null) {
            reply.nil();
        } else {
            reply.bulk(move(context, command, value, move));
        }
    }

    /** Moves an element from the source list to the list at the command's second key. */
    private byte[] move(WriteContext context, Command command, StoredValue value, MoveDirection move) {
        byte[] from = command.bytes(0);
        byte[] to = command.bytes(1);
        ListValue list = database.list(value);
        byte[] element = list.elements(new IndexRange(move.fromLeft ? 0 : list.size() - 1, 1))
                .get(0);
        if (Arrays.equals(from, to)) {
            list.removeFromEnd(1, move.fromLeft);
            list.push(element, move.toLeft);
            lists.store(context, from, value, list);
            return element;
        }
        StoredValue other = database.find(context, to);
        ListValue target = other == null ? database.newList() : database.list(other);
        list.removeFromEnd(1, move.fromLeft);
        lists.store(context, from, value, list);
        target.push(element, move.toLeft);
        lists.store(context, to, other, target);
        return element;
    }

    private void moveOrBlock(WriteContext context, Command command, Reply reply, MoveDirection move) {
        byte[] key = blocking.findReadyKey(context, command, 0, 1, KIND);
        StoredValue value = key == null ? null : database.find(context, key);
        if (value != null) {
            reply.bulk(move(context, command, value, move));
        } else if (readyKeys.inTransaction()) {
            reply.nil();
        } else if (!blocking.tryBlock(context, command, 0, 1, KIND, timeout(command))) {
            reply.nilArray();
        }
    }

    private void popOrBlock(WriteContext context, Command command, Reply reply, boolean atLeft) {
        int keys = command.count() - 1;
        byte[] key = blocking.findReadyKey(context, command, 0, keys, KIND);
        StoredValue value = key == null ? null : database.find(context, key);
        if (key != null && value != null) {
            byte[] element = take(context, key, value, atLeft, 1).get(0);
            reply.array(2);
            reply.bulk(key);
            reply.bulk(element);
        } else if (!blocking.tryBlock(context, command, 0, keys, KIND, timeout(command))) {
            reply.nilArray();
        }
    }

    private List<byte[]> take(WriteContext context, byte[] key, StoredValue value, boolean atLeft, long count) {
        List<byte[]> taken = lists.take(context, key, value, atLeft, count);
        (atLeft ? pushBackLeft : pushBackRight).prepare(context, key, value, taken, List::of);
        return taken;
    }

    private Consumer<Reply> takeMany(WriteContext context, byte[] key, MultiPopArguments pop) {
        StoredValue value = Objects.requireNonNull(database.find(context, key));
        List<byte[]> elements = take(context, key, value, pop.fromStart(), pop.count());
        return reply -> {
            reply.array(elements.size());
            elements.forEach(reply::bulk);
        };
    }
}
