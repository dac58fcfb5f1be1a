package dev.huck.raft.testkit.transport;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;

/** A minimal client for the transport's protocol: one connection, used by one thread. */
public interface ProtocolClient extends AutoCloseable {

    /**
     * Sends commands as a pipeline, without waiting for replies.
     *
     * @param commands in order
     * @throws IOException if they can't be sent
     */
    void send(List<Command> commands) throws IOException;

    /**
     * Waits for the next reply.
     *
     * @return the reply
     * @throws IOException if the connection is closed, or there is no reply for 30 seconds
     */
    Result receive() throws IOException;

    /**
     * The connection's socket, to exchange bytes once something else than the transport's own protocol has taken it over.
     *
     * @return the socket; empty by default, which skips the tests of that
     */
    default Optional<Socket> socket() {
        return Optional.empty();
    }

    /**
     * Closes the connection.
     *
     * @throws IOException if that fails
     */
    @Override
    void close() throws IOException;
}
