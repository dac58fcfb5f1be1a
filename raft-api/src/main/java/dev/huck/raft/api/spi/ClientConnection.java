package dev.huck.raft.api.spi;

import dev.huck.raft.api.Client;
import java.util.function.Function;
import java.util.function.Supplier;

/** A client's connection, as provided to the engine. */
public interface ClientConnection {

    /**
     * The client's address.
     *
     * @return a text for logs, such as host:port
     */
    String remote();

    /**
     * The name that the client has given itself, as with {@code CLIENT SETNAME}. Connection's thread.
     *
     * @return the name; empty for none
     */
    default String name() {
        return "";
    }

    /**
     * The version of RESP that the client reads, or of the nearest equivalent. Connection's thread.
     *
     * @return 2 or 3
     */
    default int protocol() {
        return 2;
    }

    /**
     * What there is to know of the client, for those who look for the cause of an error. Any thread.
     *
     * @return words of the form {@code name=value}, as {@code CLIENT INFO} shows them
     */
    default String description() {
        return "addr=" + remote();
    }

    /**
     * Takes replies, in order. The engine writes from one thread at a time, with a happens-before relation between
     * threads.
     *
     * @return always the same sink
     */
    ReplySink replies();

    /**
     * Sends everything written to {@link #replies} since the last flush. Called by the thread that wrote it; never
     * blocks.
     */
    void flush();

    /**
     * Runs a task once everything that was flushed has left the process, and never if some of it is dropped. Called by the thread
     * that has flushed. By default the task runs at once.
     *
     * @param task short; may be run by any thread
     */
    default void whenSent(Runnable task) {
        task.run();
    }

    /**
     * Whether the client reads its replies fast enough. While it does not, the engine answers no more of its commands than it
     * has to, and goes on after {@link Session#writable}. Called by the thread that writes replies.
     *
     * @return true by default
     */
    default boolean isWritable() {
        return true;
    }

    /**
     * Pauses or resumes reading commands, for backpressure. Any thread.
     *
     * @param reading whether to read
     */
    void setReading(boolean reading);

    /** Closes the connection once all flushed replies are sent, or after a second. Any thread. */
    void close();

    /**
     * Ends the RESP session once all flushed replies are sent, and hands the connection over. Bytes that the client has sent
     * meanwhile go to the new handler.
     *
     * @param opener takes the connection
     * @param client opens {@link ByteConnection#client}, which acts as the session's user; call it once at most
     * @return false if the transport can't do that; then nothing has changed
     */
    default boolean takeOver(Function<ByteConnection, ByteHandler> opener, Supplier<Client> client) {
        return false;
    }
}
