package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.ReadContext;
import dev.huck.raft.api.Reply;
import java.util.List;

/**
 * The commands with which a session of Haret begins. A namespace is a group of replicas with its own tree there, which is a cluster
 * here: so there is one. Other names are refused, because programs that entered different ones would share their data unawares.
 */
final class NamespaceCommands {
    private static final String ONLY = "default";

    private NamespaceCommands() {}

    static void declare(CommandTable.Builder table) {
        table.local(
                "list-namespaces",
                arity(0),
                (command, reply) -> reply.value(List.of(ONLY)),
                spec -> spec.help("Lists the namespaces: a cluster has one, named " + ONLY + "."));
        table.read(
                "enter",
                arity(1),
                NamespaceCommands::enter,
                spec -> spec.help(
                        "Checks that the namespace exists and can be read. Other commands work without it.",
                        "namespace"));
    }

    /** A read, so that it fails like any other while there is no leader. */
    private static void enter(ReadContext context, Command command, Reply reply) {
        if (!command.string(0).equals(ONLY)) {
            throw new CommandException("NOTFOUND a cluster has one namespace, named " + ONLY
                    + "; to keep data apart, use different paths or another cluster");
        }
        reply.ok();
    }
}
