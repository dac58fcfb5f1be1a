package dev.huck.raft.api.redis;

import dev.huck.raft.api.Applier;
import dev.huck.raft.api.Caller;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.ReadHandler;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The further methods of an {@link Applier}, for {@code WATCH} and for replication. */
public interface RedisApplier extends Applier {
    /**
     * Returns these methods of an applier.
     *
     * @param applier as the node has passed it
     * @return the same object
     */
    static RedisApplier of(Applier applier) {
        return (RedisApplier) applier;
    }

    /**
     * Like {@link #read(ReadHandler, Command)}, but always at {@link dev.huck.raft.api.Consistency#HIGH} and on the client's own node,
     * regardless of the connection's read options. The handler may record the state that it saw in the connection's
     * {@linkplain RedisCaller#attach attachment}: later replies to this client never reflect an older state.
     *
     * @param handler runs on the state machine's thread
     * @param command passed to the handler
     */
    void readHere(ReadHandler handler, Command command);

    /**
     * Hands the client's connection over to a handler for another protocol, once the earlier commands are answered.
     * This command gets no reply. Allowed only while the command is being routed.
     *
     * @param opener receives the connection and returns its handler
     */
    void takeOver(Function<ByteConnection, ByteHandler> opener);

    /** Handles a command that takes over the client's connection, for example to speak another protocol. */
    @FunctionalInterface
    interface ConnectionHandler {
        /**
         * Takes over the connection, once the earlier commands are answered.
         *
         * @param caller the client; {@link ByteConnection#client} acts as that client's user
         * @param command the command
         * @param connection sends bytes to the client
         * @return the handler for the bytes that the client sends after this command
         */
        ByteHandler open(Caller caller, Command command, ByteConnection connection);
    }

    /**
     * Adapts a handler for {@link dev.huck.raft.api.CommandTable.Builder#takeover}.
     *
     * @param handler receives the connection
     * @return the function that takes the connection over
     */
    static BiConsumer<Applier, Command> takingOver(ConnectionHandler handler) {
        return (applier, command) -> {
            Caller caller = applier.caller();
            of(applier).takeOver(connection -> handler.open(caller, command, connection));
        };
    }
}
