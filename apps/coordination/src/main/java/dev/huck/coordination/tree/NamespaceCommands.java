package dev.huck.coordination.tree;

import static dev.huck.raft.api.Arity.arity;
import static dev.huck.raft.api.Arity.atLeast;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The commands for namespaces. A namespace is a Raft group with its own coordinator, so each command stands for a
 * {@code RAFT GROUP} command, which the node executes.
 */
public final class NamespaceCommands {
    private static final String LIST = "list-namespaces";
    private static final String ENTER = "enter";
    private static final String CREATE = "create-namespace";
    private static final String DROP = "drop-namespace";

    private NamespaceCommands() {}

    /**
     * Returns the commands for {@link Machine#groupCommands}.
     *
     * @return the translations by name
     */
    public static Map<String, UnaryOperator<Command>> translations() {
        return Map.of(
                LIST, command -> Command.of("raft", "group", "names"),
                ENTER, command -> Command.of("raft", "group", "use", command.bytes(0)),
                CREATE, NamespaceCommands::create,
                DROP, command -> Command.of("raft", "group", "drop", command.bytes(0)));
    }

    private static Command create(Command command) {
        List<Object> words = new ArrayList<>(List.of("group", "create", command.bytes(0)));
        if (command.count() > 1) {
            words.add("nodes");
        }
        for (int at = 1; at < command.count(); at++) {
            words.add(command.bytes(at));
        }
        return Command.of("raft", words.toArray());
    }

    /** Declares the commands for their help and their permissions. */
    static void declare(CommandTable.Builder table) {
        table.local(LIST, arity(0), NamespaceCommands::refuse, spec -> spec.help("Lists the namespaces."));
        // As a read, the command is permitted to users who may only read.
        table.read(
                ENTER,
                arity(1),
                (context, command, reply) -> refuse(command, reply),
                spec -> spec.help("Sends this connection's following commands to a namespace.", "namespace"));
        table.local(
                CREATE,
                atLeast(1),
                NamespaceCommands::refuse,
                spec -> spec.flags("admin", "audit")
                        .help(
                                "Creates a namespace on these nodes, or on the three with the fewest replicas.",
                                "namespace",
                                "[node ...]"));
        table.local(
                DROP,
                arity(1),
                NamespaceCommands::refuse,
                spec -> spec.flags("admin", "audit")
                        .help("Deletes a namespace with its keys, locks and sessions.", "namespace"));
    }

    /** Reached only where the state machine runs without a node, as in a test. */
    private static void refuse(Command command, Reply reply) {
        reply.error("ERR '" + command.name() + "' needs a node");
    }
}
