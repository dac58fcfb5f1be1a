package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.List;

/**
 * The namespace commands with which a Haret client starts its session. A Haret namespace is a group of replicas with
 * its own tree, which corresponds to a whole cluster here, so there is exactly one namespace. Other names are refused,
 * because programs that entered different namespaces would share their data without knowing it.
 */
final class NamespaceCommands {
    private static final String DEFAULT_NAMESPACE = "default";

    private NamespaceCommands() {}

    static void declare(CommandTable.Builder table) {
        table.local(
                "list-namespaces",
                arity(0),
                (command, reply) -> reply.value(List.of(DEFAULT_NAMESPACE)),
                spec -> spec.help("Lists the namespaces: a cluster has one, named " + DEFAULT_NAMESPACE + "."));
        table.read(
                "enter",
                arity(1),
                NamespaceCommands::enter,
                spec -> spec.help(
                        "Checks that the namespace exists and can be read. Other commands work without it.",
                        "namespace"));
    }

    /** Declared as a read, so that it fails like any other read while there is no leader. */
    private static void enter(ReadContext context, Command command, Reply reply) {
        if (!command.string(0).equals(DEFAULT_NAMESPACE)) {
            throw new CommandException("NOTFOUND a cluster has one namespace, named " + DEFAULT_NAMESPACE
                    + "; to keep data apart, use different paths or another cluster");
        }
        reply.ok();
    }
}
