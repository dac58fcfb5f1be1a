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
     * @param commands the commands, in order
     * @throws IOException if the commands can't be sent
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
     * Returns the connection's socket, to exchange raw bytes after another protocol has taken over the connection.
     *
     * @return the socket; empty by default, which skips the tests of connection takeover
     */
    default Optional<Socket> socket() {
        return Optional.empty();
    }

    /**
     * Closes the connection.
     *
     * @throws IOException if the connection can't be closed
     */
    @Override
    void close() throws IOException;
}
