package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.coordination.tree.state.Content;
import dev.huck.coordination.tree.state.Node;
import dev.huck.coordination.tree.state.Tree;
import dev.huck.coordination.tree.state.TreePath;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Declares commands that read one node, and reply with what they find and with its version.
 *
 * @param tree where to look
 * @param table takes the commands
 * @param type of the content that they read
 */
record Lookup<C extends Content>(Tree tree, CommandTable.Builder table, Class<C> type) {

    /** Writes what a command returns besides the version. */
    @FunctionalInterface
    interface Answer<C> {
        void write(C content, Command command, Reply reply);
    }

    /**
     * Declares one.
     *
     * @param name of a subcommand
     * @param value the name of an argument after the path, for help
     */
    void declare(String name, Answer<C> answer, String summary, String... value) {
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

    private void run(ReadContext context, Command command, Reply reply, Answer<C> answer) {
        TreePath path = TreePath.of(command, 1);
        Node root = tree.state().root();
        C content = Content.require(type, root.item(path, context), path);
        reply.array(2);
        answer.write(content, command, reply);
        reply.integer(Objects.requireNonNull(root.find(path)).version());
    }
}
