package dev.huck.raft.core.commands;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.core.service.ClientCommands;
import java.util.function.BiConsumer;

/** Handles a built-in command on the connection's thread. */
@FunctionalInterface
interface Handler {
    /** Queues the command's operation, which is answered after the earlier commands of the connection. */
    void submit(ClientCommands client, Command command);

    /** Returns a handler for a command whose reply any thread can write without waiting. */
    static Handler answer(BiConsumer<Command, Reply> handler) {
        return (client, command) -> client.answer(reply -> handler.accept(command, reply), command);
    }
}
