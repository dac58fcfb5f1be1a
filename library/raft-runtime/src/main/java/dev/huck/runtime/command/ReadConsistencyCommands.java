package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.connection.ReadOptionsSyntax;

/**
 * {@code RAFT INDEX}, which returns the highest log index that a connection has seen, and {@code RAFT READ}, which sets
 * the connection's read consistency.
 */
final class ReadConsistencyCommands {
    private ReadConsistencyCommands() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|index", Arity.arity(1))
                        .help("Returns the highest log index that the replies on this connection reflect."),
                // Answered after the earlier commands, because the index must reflect their replies.
                (client, command) -> client.answerOnMachineThread(
                        reply -> reply.integer(client.replies().reads.highestIndexShown()), command));
        table.add(
                CommandSpec.of("raft|read", Arity.atLeast(2))
                        .help(
                                "Sets the consistency of this connection's reads; DEFAULT is the node's"
                                        + " setting. MAXSTALE limits the age of the data that LOW returns. MININDEX"
                                        + " makes reads wait for a log index, such as another connection's RAFT INDEX.",
                                "LOW|MEDIUM|HIGH|DEFAULT",
                                "[MAXSTALE ms]",
                                "[MININDEX index]"),
                ReadConsistencyCommands::read);
    }

    /** The session has already changed its settings, so the reply is never refused under memory pressure. */
    private static void read(GroupChannel client, Command command) {
        ReadOptionsSyntax.parse(command);
        client.reply(Reply::ok);
    }
}
