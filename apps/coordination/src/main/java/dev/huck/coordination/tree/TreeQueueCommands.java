package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The {@code QUEUE} commands, for nodes that hold a first-in, first-out queue. */
final class TreeQueueCommands {
    private TreeQueueCommands() {}

    static void declare(CommandTable.Builder table, TreeStore tree) {
        table.container("queue", "Queues of values: first in, first out.");
        TreeNodeReadCommands<TreeNodeContent.ValueQueue> lookup =
                new TreeNodeReadCommands<>(tree, table, TreeNodeContent.ValueQueue.class);
        lookup.declare(
                "queue|front",
                (queue, command, reply) -> reply.value(at(queue, 0)),
                "Returns the value at the front, or null.");
        lookup.declare(
                "queue|back",
                (queue, command, reply) -> reply.value(at(queue, queue.values().size() - 1)),
                "Returns the value at the back, or null.");
        lookup.declare(
                "queue|len",
                (queue, command, reply) -> reply.integer(queue.values().size()),
                "Returns the number of values.");
        table.read(
                "queue|range",
                Arity.arity(4),
                (context, command, reply) -> range(lookup.content(context, command), command, reply),
                spec -> spec.keys(2, 2, 1)
                        .check(command -> TreePath.of(command, 1))
                        .help("Returns a page of a queue's values, from the front.", "path", "offset", "count"));
    }

    private static void range(TreeNodeContent.ValueQueue queue, Command command, Reply reply) {
        long offset = TreeLimits.number("the offset", 0, Integer.MAX_VALUE, command, 2);
        long count = TreeLimits.number("the count", 1, Integer.MAX_VALUE, command, 3);
        int size = queue.values().size();
        reply.value(IntStream.range((int) Math.min(offset, size), (int) Math.min(offset + count, size))
                .mapToObj(queue.values()::get)
                .toList());
    }

    private static byte @Nullable [] at(TreeNodeContent.ValueQueue queue, int index) {
        return queue.values().isEmpty() ? null : queue.values().get(index);
    }

    static List<TreeWriteOperation> operations() {
        return List.of(
                new TreeWriteOperation(
                        "queue|push",
                        List.of("path", "value"),
                        command -> {
                            TreePath.of(command, 1);
                            TreeLimits.checkValue(command, 2);
                            return 3;
                        },
                        TreeQueueCommands::push,
                        "Adds a value at the back."),
                new TreeWriteOperation(
                        "queue|pop",
                        List.of("path"),
                        command -> {
                            TreePath.of(command, 1);
                            return 2;
                        },
                        TreeQueueCommands::pop,
                        "Removes the value at the front and returns it, or null."));
    }

    private static void push(TreeTransaction draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        TreeNodeContent.ValueQueue queue =
                draft.content(TreeNodeContent.ValueQueue.class, path).plus(command.bytes(2));
        TreeLimits.checkValues(path, queue.values().size(), queue.bytes());
        draft.change(path, queue);
        reply.array(2);
        reply.ok();
        reply.integer(draft.require(path).version());
    }

    private static void pop(TreeTransaction draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        TreeNodeContent.ValueQueue queue = draft.content(TreeNodeContent.ValueQueue.class, path);
        byte[] first = at(queue, 0);
        if (first != null) {
            draft.change(path, queue.withoutFirst());
        }
        reply.array(2);
        reply.value(first);
        reply.integer(draft.require(path).version());
    }
}
