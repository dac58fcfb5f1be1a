package dev.huck.runtime.command;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.runtime.connection.BuiltInCommandHandler;

/** {@code RAFT CHOOSE}, with which an operator makes the final choice of a state. */
final class ChooseCommand {
    private ChooseCommand() {}

    static void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.add(
                CommandSpec.of("raft|choose", Arity.arity(2), "admin", "audit")
                        .help(
                                "Chooses this member's data when the replicas differ. The other members keep a copy of"
                                        + " their data, and install the chosen data.",
                                "member"),
                (client, command) -> client.answerLater(
                        () -> client.runner()
                                .comparer()
                                .choose(command.string(1))
                                .thenApply(error -> reply -> {
                                    if (error.isPresent()) {
                                        reply.error(error.get());
                                    } else {
                                        reply.ok();
                                    }
                                }),
                        command));
    }
}
