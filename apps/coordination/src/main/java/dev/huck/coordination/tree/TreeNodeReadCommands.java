package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.coordination.tree.state.TreeNode;
import dev.huck.coordination.tree.state.TreeNodeContent;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.coordination.tree.state.TreeStore;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Declares commands that read one node and reply with a result and the node's version.
 *
 * @param tree the tree that the commands read
 * @param table the table to which the commands are added
 * @param type the type of content that the commands read
 */
record TreeNodeReadCommands<C extends TreeNodeContent>(TreeStore tree, CommandTable.Builder table, Class<C> type) {

    /** Writes the part of the reply that precedes the node's version. */
    @FunctionalInterface
    interface ResultWriter<C> {
        void write(C content, Command command, Reply reply);
    }

    /**
     * Declares one read command.
     *
     * @param name the full name of the subcommand, such as {@code blob|get}
     * @param value the name of an argument after the path, for the help text
     */
    void declare(String name, ResultWriter<C> answer, String summary, String... value) {
        List<String> syntax = new ArrayList<>(List.of("path"));
        syntax.addAll(List.of(value));
        table.read(
                name,
                arity(1 + syntax.size()),
                (context, command, reply) -> run(context, command, reply, answer),
                spec -> spec.keys(2, 2, 1)
                        .check(command -> TreePath.of(command, 1))
                        .help(summary, syntax.toArray(String[]::new)));
    }

    private void run(ReadContext context, Command command, Reply reply, ResultWriter<C> answer) {
        C content = content(context, command);
        TreeNode node = tree.state().root().find(TreePath.of(command, 1));
        reply.array(2);
        answer.write(content, command, reply);
        reply.integer(Objects.requireNonNull(node).version());
    }

    /** Returns the content at the command's path. */
    C content(ReadContext context, Command command) {
        TreePath path = TreePath.of(command, 1);
        return TreeNodeContent.require(type, tree.state().root().item(path, context), path);
    }
}
