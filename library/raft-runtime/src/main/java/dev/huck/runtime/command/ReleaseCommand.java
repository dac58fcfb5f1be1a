package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Reply;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.machine.RestoreHold;

/** {@code RAFT RELEASE}, which ends the {@link RestoreHold}. */
final class ReleaseCommand {
    private ReleaseCommand() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|release", Arity.arity(1), "admin", "audit")
                        .help("Lets a restored cluster run its leader tasks and write backups."),
                ReleaseCommand::release);
    }

    /** Only a held cluster logs the command, because any other may have members that do not know it. */
    private static void release(GroupChannel client, Command command) {
        switch (client.runner().directory().restoreHold()) {
            case HELD -> client.write(RestoreHold.RELEASE);
            case RELEASED -> client.answer(Reply::ok, command);
            case UNKNOWN ->
                throw new CommandException(
                        "LOADING this node does not have the cluster's state yet; nothing was done, try again");
        }
    }
}
