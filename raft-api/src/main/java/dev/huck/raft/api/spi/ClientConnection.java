package dev.huck.raft.api.spi;

import dev.huck.raft.api.Client;
import java.util.function.Function;
import java.util.function.Supplier;

/** A client's connection, as provided to the engine. */
public interface ClientConnection {

    /**
     * The client's address.
     *
     * @return a text for logs, such as host:port. Wrong passwords are counted for the text before its last colon
     */
    String remote();

    /**
     * The name that the client has set for its connection, as with {@code CLIENT SETNAME}. Call only on the
     * connection's thread.
     *
     * @return the name; empty for none
     */
    default String name() {
        return "";
    }

    /**
     * The version of RESP that the client has negotiated, or the nearest equivalent. Call only on the connection's
     * thread.
     *
     * @return 2 or 3
     */
    default int protocol() {
        return 2;
    }

    /**
     * Whether the client has connected to a {@linkplain dev.huck.raft.api.Options#clusterPort cluster port}. May be called from any thread.
     *
     * @return false by default
     */
    default boolean isOnClusterPort() {
        return false;
    }

    /**
     * To which of the {@linkplain dev.huck.raft.api.Options#clusterPortCount cluster ports} the client has connected. May be called from
     * any thread.
     *
     * @return 0 for the first; negative for none
     */
    default int clusterPortIndex() {
        return isOnClusterPort() ? 0 : -1;
    }

    /**
     * Describes the client for diagnostics. May be called from any thread.
     *
     * @return words of the form {@code name=value}, as {@code CLIENT INFO} shows them
     */
    default String description() {
        return "addr=" + remote();
    }

    /**
     * The sink to which the engine writes replies, in order. The engine writes from one thread at a time, with a
     * happens-before relation between threads.
     *
     * @return always the same sink
     */
    ReplySink replies();

    /**
     * Sends everything written to {@link #replies} since the last flush. Called by the thread that wrote the replies;
     * never blocks.
     */
    void flush();

    /**
     * Runs a task once all flushed replies have left the process. The task never runs if some of those replies are
     * dropped. Called by the thread that flushed. By default the task runs at once.
     *
     * @param task a short task, which may be run by any thread
     */
    default void whenSent(Runnable task) {
        task.run();
    }

    /**
     * Whether the client reads its replies fast enough. While it does not, the engine answers no more of the client's
     * commands than necessary, and resumes after {@link Session#writable}. Called by the thread that writes replies.
     *
     * @return true by default
     */
    default boolean isWritable() {
        return true;
    }

    /**
     * Pauses or resumes reading commands, for backpressure. May be called from any thread.
     *
     * @param reading whether to read
     */
    void setReading(boolean reading);

    /** Closes the connection once all flushed replies are sent, or after a second. May be called from any thread. */
    void close();

    /**
     * Ends the RESP session once all flushed replies are sent, and hands the connection over to a handler for another
     * protocol. Bytes that the client has sent meanwhile go to the new handler.
     *
     * @param opener receives the connection and returns the new handler
     * @param client opens {@link ByteConnection#client}, which acts as the session's user; call it once at most.
     *     To disconnect deleted users, open it at once, and close the connection in {@link Client#onDisconnect}
     * @return false if the transport does not support takeovers; then nothing has changed
     */
    default boolean takeOver(Function<ByteConnection, ByteHandler> opener, Supplier<Client> client) {
        return false;
    }
}
