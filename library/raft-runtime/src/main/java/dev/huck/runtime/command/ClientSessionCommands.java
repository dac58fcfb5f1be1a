package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.entry.SessionTag;

/** {@code RAFT SESSION}: lets any client retry a command while the command takes effect only once. */
final class ClientSessionCommands {
    private ClientSessionCommands() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("raft|session", "Makes commands that a client repeats take effect only once.");
        table.add(
                CommandSpec.of("raft|session|open", Arity.arity(2)).help("Opens a session; returns its id."),
                GroupChannel::changeSession);
        table.add(
                CommandSpec.of("raft|session|do", Arity.atLeast(6))
                        .check(ClientSessionCommands::checkTag)
                        .help(
                                "Executes a write once, however often it is sent with this number. Numbers"
                                        + " start at 1 and have no gaps. The cluster forgets the replies to numbers"
                                        + " below first-unanswered. A read is answered as usual.",
                                "id",
                                "number",
                                "first-unanswered",
                                "command",
                                "[argument ...]"),
                GroupChannel::submitInSession);
        table.add(
                CommandSpec.of("raft|session|close", Arity.arity(3))
                        .check(command -> command.integer(2))
                        .help("Closes a session; returns 1 if it existed.", "id"),
                GroupChannel::changeSession);
        table.add(
                CommandSpec.of("raft|session|skip", Arity.arity(6))
                        .check(command -> {
                            checkTag(command);
                            command.integer(5);
                        })
                        .help(
                                "Used between nodes: tells a shard that these numbers belong to other shards.",
                                "id",
                                "first",
                                "first-unanswered",
                                "last"),
                ClientSessionCommands::writeInShard);
        table.add(
                CommandSpec.of("raft|session|share", Arity.arity(3))
                        .check(command -> command.integer(2))
                        .help("Used between nodes: opens a session of the default group in a shard.", "id"),
                ClientSessionCommands::writeInShard);
    }

    private static void checkTag(Command command) {
        command.integer(2); // Only the node may add a user to the id.
        SessionTag.parse(command);
    }

    private static void writeInShard(GroupChannel client, Command command) {
        if (!client.context().group().isShard()) {
            throw new CommandException("ERR only a shard accepts this command");
        }
        client.changeSession(command);
    }
}
