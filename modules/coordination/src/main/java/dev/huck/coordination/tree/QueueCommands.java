package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.Content;
import dev.huck.coordination.tree.state.Draft;
import dev.huck.coordination.tree.state.Tree;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code QUEUE} commands, for nodes that hold a first-in, first-out queue. */
final class QueueCommands {
    private QueueCommands() {}

    static void declare(CommandTable.Builder table, Tree tree) {
        table.container("queue", "Queues of values: first in, first out.");
        Lookup<Content.Queue> lookup = new Lookup<>(tree, table, Content.Queue.class);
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
    }

    private static byte @Nullable [] at(Content.Queue queue, int place) {
        return queue.values().isEmpty() ? null : queue.values().get(place);
    }

    static List<Operation> operations() {
        return List.of(
                new Operation(
                        "queue|push",
                        List.of("path", "value"),
                        command -> {
                            TreePath.of(command, 1);
                            Limits.checkValue(command, 2);
                            return 3;
                        },
                        QueueCommands::push,
                        "Adds a value at the back."),
                new Operation(
                        "queue|pop",
                        List.of("path"),
                        command -> {
                            TreePath.of(command, 1);
                            return 2;
                        },
                        QueueCommands::pop,
                        "Removes the value at the front and returns it, or null."));
    }

    private static void push(Draft draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        Content.Queue queue = draft.content(Content.Queue.class, path).plus(command.bytes(2));
        Limits.checkValues(path, queue.values().size(), queue.bytes());
        draft.change(path, queue);
        reply.array(2);
        reply.ok();
        reply.integer(draft.require(path).version());
    }

    private static void pop(Draft draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        Content.Queue queue = draft.content(Content.Queue.class, path);
        byte[] first = at(queue, 0);
        if (first != null) {
            draft.change(path, queue.withoutFirst());
        }
        reply.array(2);
        reply.value(first);
        reply.integer(draft.require(path).version());
    }
}
