package dev.huck.raft.api.spi;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Node;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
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
     * Sends commands on behalf of this client. They take effect in the order in which they are sent, each at a consistency
     * of its own if need be. It may do what the user {@code default} may, until it sends {@code AUTH user password}, and again
     * after {@code RESET}; on a connection that a command has taken over, it begins as the user who sent that.
     * Closed together with the connection.
     *
     * @return always the same client of this node
     */
    Client client();

    /**
     * The node that the client has connected to, for anything but commands: its state, health and metrics.
     *
     * @return the running node
     */
    default Node node() {
        throw new UnsupportedOperationException("the transport does not provide its node to other protocols");
    }

    /**
     * For a protocol that passes this client's requests on to another member: trusts the authorities that this node trusts,
     * and shows no certificate. May block.
     *
     * @return empty if this connection is not encrypted
     */
    default Optional<SSLContext> tlsToMembers() {
        return Optional.empty();
    }

    /**
     * Whether somebody may run a command, which is not run.
     *
     * @param user the name that was given; empty for none
     * @param password the password that was given; empty for none
     * @param command the command
     * @return whether the node lets them
     */
    default boolean may(String user, String password, Command command) {
        return false;
    }

    /**
     * Whether somebody may read the node's metrics.
     *
     * @param user the name that was given; empty for none
     * @param password the password that was given; empty for none
     * @return whether the node lets them: those who may run {@code INFO}
     */
    default boolean mayWatch(String user, String password) {
        return may(user, password, Command.of("info"));
    }

    /**
     * Sends bytes to the client, after those of earlier calls.
     *
     * @param bytes copied, so the caller may use the buffer again
     */
    void write(ByteBuffer bytes);

    /**
     * Whether the client reads fast enough. Write no more than a reply while it does not: a connection is closed when too
     * much waits for its client.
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
     * Closes the connection when the client's machine has not confirmed for that long what was sent to it. Without this, the
     * system decides, usually after about 15 minutes.
     *
     * @param limit ignored if the transport can't do this
     */
    default void closeUnconfirmedAfter(Duration limit) {}

    /** Closes the connection once everything written so far is sent, or after a second. */
    void close();
}
