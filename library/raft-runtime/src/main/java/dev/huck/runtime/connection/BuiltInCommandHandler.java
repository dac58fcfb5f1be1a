package dev.huck.runtime.connection;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import java.util.function.BiConsumer;

/** Handles a built-in command on the connection's thread. */
@FunctionalInterface
public interface BuiltInCommandHandler {
    /** Queues the command's operation, which is answered after the earlier commands of the connection. */
    void submit(GroupChannel client, Command command);

    /** Returns a handler for a command whose reply any thread can write without waiting. */
    static BuiltInCommandHandler answer(BiConsumer<Command, Reply> handler) {
        return (client, command) -> client.answer(reply -> handler.accept(command, reply), command);
    }
}
