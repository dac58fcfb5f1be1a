package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.coordination.tree.state.Content;
import dev.huck.coordination.tree.state.Draft;
import dev.huck.coordination.tree.state.Item;
import dev.huck.coordination.tree.state.Node;
import dev.huck.coordination.tree.state.Tree;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.List;
import java.util.Locale;

/** The commands {@code LS}, {@code CREATE} and {@code DELETE}, which work on tree nodes of any kind. */
final class NodeCommands {
    static final String LIST = "ls";

    private final Tree tree;

    NodeCommands(Tree tree) {
        this.tree = tree;
    }

    void declare(CommandTable.Builder table) {
        table.read(LIST, arity(0, 5), this::list, spec -> spec.keys(1, 1, 1)
                .check(Listing::of)
                .help(
                        "Lists all paths, or those below one, with their versions.",
                        "[path]",
                        "[COUNT nodes]",
                        "[AFTER path]"));
    }

    static List<Operation> operations() {
        return List.of(
                new Operation(
                        "create",
                        List.of("blob|queue|set", "path", "[TTL seconds]"),
                        command -> {
                            empty(command.string(0));
                            TreePath.of(command, 1);
                            return PutOptions.ofCreate(command, 2).end();
                        },
                        NodeCommands::create,
                        "Creates an empty node, and the directories above it."),
                new Operation(
                        "delete",
                        List.of("path"),
                        command -> {
                            TreePath.of(command, 0);
                            return 1;
                        },
                        NodeCommands::delete,
                        "Deletes a node and all below it."));
    }

    private static Content empty(String kind) {
        return switch (kind.toLowerCase(Locale.ROOT)) {
            case "blob" -> Content.Blob.NONE;
            case "set" -> Content.Members.NONE;
            case "queue" -> Content.Queue.NONE;
            default ->
                throw new CommandException("ERR a node is a blob, a queue or a set, not a " + kind
                        + "; directories are created automatically");
        };
    }

    private static void create(Draft draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        Item there = draft.item(path);
        if (there != null) {
            throw new CommandException(
                    "CONFLICT " + path + " exists: a " + there.content().kind());
        }
        long deadline = PutOptions.ofCreate(command, 2).deadline(draft.context().nanos());
        draft.put(path, empty(command.string(0)), deadline, false);
        reply.array(2);
        reply.ok();
        reply.integer(draft.require(path).version());
    }

    private static void delete(Draft draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 0);
        Node node = draft.find(path);
        if (node == null) {
            throw new CommandException("NOTFOUND " + path + " does not exist");
        }
        draft.delete(path, false);
        reply.array(2);
        reply.ok();
        reply.integer(node.version());
    }

    private void list(ReadContext context, Command command, Reply reply) {
        reply.value(Listing.of(command).of(tree.state().root(), context));
    }
}
