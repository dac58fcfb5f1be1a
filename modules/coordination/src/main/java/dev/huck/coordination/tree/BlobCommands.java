package dev.huck.coordination.tree;

import dev.huck.coordination.tree.state.Content;
import dev.huck.coordination.tree.state.Draft;
import dev.huck.coordination.tree.state.Tree;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Reply;
import java.util.List;

/** The {@code BLOB} commands, which read and write nodes that hold a single value. */
final class BlobCommands {
    private BlobCommands() {}

    static void declare(CommandTable.Builder table, Tree tree) {
        table.container("blob", "Single values, with the versions of their nodes.");
        Lookup<Content.Blob> lookup = new Lookup<>(tree, table, Content.Blob.class);
        lookup.declare("blob|get", (blob, command, reply) -> reply.bulk(blob.bytes()), "Returns a value.");
        lookup.declare(
                "blob|size",
                (blob, command, reply) -> reply.integer(blob.bytes().length),
                "Returns the length of a value in bytes.");
    }

    static List<Operation> operations() {
        return List.of(new Operation(
                "blob|put",
                KeyCommands.PUT,
                KeyCommands::checkPut,
                BlobCommands::put,
                "Stores a value, if a condition is met."));
    }

    private static void put(Draft draft, Command command, Reply reply) {
        TreePath path = TreePath.of(command, 1);
        KeyCommands.store(draft, path, command);
        reply.array(2);
        reply.ok();
        reply.integer(draft.require(path).version());
    }
}
