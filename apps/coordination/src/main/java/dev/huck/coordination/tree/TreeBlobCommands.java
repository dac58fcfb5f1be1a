package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.coordination.tree.state.TreeTransaction;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import java.util.List;

/** The {@code BLOB} commands, which read and write nodes that hold a single value. */
final class TreeBlobCommands {
    private TreeBlobCommands() {}

    static void declare(CommandTable.Builder table, TreeStore tree) {
        table.container("blob", "Single values, with the versions of their nodes.");
        TreeNodeReadCommands<TreeNodeContent.Blob> lookup =
                new TreeNodeReadCommands<>(tree, table, TreeNodeContent.Blob.class);
        lookup.declare("blob|get", (blob, command, reply) -> reply.bulk(blob.bytes()), "Returns a value.");
        lookup.declare(
                "blob|size",
                (blob, command, reply) -> reply.integer(blob.bytes().length),
                "Returns the length of a value in bytes.");
    }

    static List<TreeWriteOperation> operations() {
        return List.of(new TreeWriteOperation(
                "blob|put",
                TreeKeyCommands.PUT_SYNTAX,
                TreeKeyCommands::checkPut,
                TreeBlobCommands::put,
                "Stores a value, if a condition is met."));
    }

    private static void put(TreeTransaction draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        TreeKeyCommands.store(draft, path, command);
        reply.array(2);
        reply.ok();
        reply.integer(draft.require(path).version());
    }
}
