package dev.huck.raft.api.spi;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import javax.net.ssl.SSLContext;

/** A client's connection, as provided to a {@link Protocol}. Thread-safe; no method blocks. */
public interface ByteConnection {

    /**
     * The client's address.
     *
     * @return host:port
     */
    String remote();

    /**
     * Returns an in-process client that sends commands on behalf of this connection. The commands take effect in the
     * order in which they are sent, and each may have its own consistency level. The client has the permissions of the
     * user {@code default} until it sends {@code AUTH user password}, and again after {@code RESET}. On a connection
     * that a command has taken over, the client starts as the user who sent that command. The client is closed together
     * with the connection, and the connection is closed if the client's user is deleted.
     *
     * @return the same client on every call
     */
    Client client();

    /**
     * The node that the client is connected to, for access to its status, health and metrics.
     *
     * @return the running node
     */
    default Node node() {
        throw new UnsupportedOperationException("the transport does not provide its node to other protocols");
    }

    /**
     * Returns a TLS context for a protocol that forwards this client's requests to another member. The context trusts
     * the same authorities as this node, and presents no certificate. May block.
     *
     * @return empty if this connection is not encrypted
     */
    default Optional<SSLContext> tlsToMembers() {
        return Optional.empty();
    }

    /**
     * Checks whether the given credentials permit a command, without running the command.
     *
     * @param user the user name that the client gave; empty for none
     * @param password the password that the client gave; empty for none
     * @param command the command
     * @return true if the command is permitted
     */
    default boolean may(String user, String password, Command command) {
        return false;
    }

    /**
     * Checks whether the given credentials permit reading the node's metrics.
     *
     * @param user the user name that the client gave; empty for none
     * @param password the password that the client gave; empty for none
     * @return true if the user may run {@code INFO}
     */
    default boolean mayWatch(String user, String password) {
        return may(user, password, Command.of("info"));
    }

    /**
     * Runs a task later on the connection's thread, or on another thread if the transport has none. The answers of {@link #client}
     * arrive on the state machine's thread, so a protocol encodes them in such a task.
     *
     * @param task must not block; it is dropped if the transport is closed
     */
    default void execute(Runnable task) {
        ForkJoinPool.commonPool().execute(task);
    }

    /**
     * Sends bytes to the client, after the bytes of earlier calls.
     *
     * @param bytes copied, so the caller may use the buffer again
     */
    void write(ByteBuffer bytes);

    /**
     * Returns the most that one {@link #write} may have. A longer one closes the connection.
     *
     * @return the size in bytes
     */
    default long maxWriteBytes() {
        return Long.MAX_VALUE;
    }

    /**
     * Whether the client reads fast enough. While it does not, write at most one more reply: the connection is closed
     * when too many bytes are waiting for the client.
     *
     * @return false while more than 64 KiB wait to be sent
     */
    boolean isWritable();

    /**
     * Pauses or resumes reading from the client, for back-pressure.
     *
     * @param reading whether to read
     */
    void setReading(boolean reading);

    /**
     * Closes the connection if the client's host leaves sent data unacknowledged for the given time (the TCP user
     * timeout). Without this call the operating system decides, usually after about 15 minutes.
     *
     * @param limit the timeout; ignored if the transport does not support it
     */
    default void closeUnconfirmedAfter(Duration limit) {}

    /** Closes the connection once everything written so far is sent, or after a second. */
    void close();
}
