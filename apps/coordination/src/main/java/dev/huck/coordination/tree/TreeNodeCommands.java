package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.coordination.tree.state.StoredTreeItem;
import dev.huck.coordination.tree.state.TreeNode;
import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.List;
import java.util.Locale;

/** The commands {@code LS}, {@code CREATE} and {@code DELETE}, which work on tree nodes of any kind. */
final class TreeNodeCommands {

    private final TreeStore tree;

    TreeNodeCommands(TreeStore tree) {
        this.tree = tree;
    }

    void declare(CommandTable.Builder table) {
        table.read(
                "ls",
                arity(0, 5),
                this::list,
                spec -> spec.keys(1, 1, 1)
                        .keyPrefixes(LsRequest::keyPrefixes)
                        .check(LsRequest::of)
                        .help(
                                "Lists all paths, or those below one, with their versions.",
                                "[path]",
                                "[COUNT nodes]",
                                "[AFTER path]"));
    }

    static List<TreeWriteOperation> operations() {
        return List.of(
                new TreeWriteOperation(
                        "create",
                        List.of("blob|queue|set", "path", "[TTL seconds|SESSION id]"),
                        command -> {
                            empty(command.string(0));
                            TreePath.of(command, 1);
                            return PutOptions.ofCreate(command, 2).end();
                        },
                        TreeNodeCommands::create,
                        "Creates an empty node, and the directories above it."),
                new TreeWriteOperation(
                        "delete",
                        List.of("path"),
                        command -> {
                            TreePath.of(command, 0);
                            return 1;
                        },
                        TreeNodeCommands::delete,
                        "Deletes a node and all below it."));
    }

    private static TreeNodeContent empty(String kind) {
        return switch (kind.toLowerCase(Locale.ROOT)) {
            case "blob" -> TreeNodeContent.Blob.EMPTY;
            case "set" -> TreeNodeContent.ValueSet.EMPTY;
            case "queue" -> TreeNodeContent.ValueQueue.EMPTY;
            default ->
                throw new CommandException("ERR a node is a blob, a queue or a set, not a " + kind
                        + "; directories are created automatically");
        };
    }

    private static void create(TreeTransaction draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        StoredTreeItem there = draft.item(path);
        if (there != null) {
            throw new CommandException(
                    "CONFLICT " + path + " exists: a " + there.content().kind());
        }
        PutOptions options = PutOptions.ofCreate(command, 2);
        long deadline = options.deadline(draft.context().nanos());
        draft.put(path, empty(command.string(0)), deadline, options.session(), false);
        reply.array(2);
        reply.ok();
        reply.integer(draft.require(path).version());
    }

    private static void delete(TreeTransaction draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 0);
        TreeNode node = draft.find(path);
        if (node == null) {
            throw new CommandException("NOTFOUND " + path + " does not exist");
        }
        draft.delete(path, false);
        reply.array(2);
        reply.ok();
        reply.integer(node.version());
    }

    private void list(ReadContext context, Command command, Reply reply) {
        reply.value(LsRequest.of(command).of(tree.state().root(), context));
    }
}
