package dev.huck.bench.scenarios.support;

import dev.huck.bench.cluster.HuckNodeProcess;
import dev.huck.harness.Await;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.stream.Stream;

/** A connection to a node, for commands about groups. */
public final class GroupClient implements AutoCloseable {
    private final RespTestClient wire;

    public GroupClient(HuckNodeProcess node) throws IOException {
        String[] address = node.address().split(":", -1);
        wire = new RespTestClient(address[0], Integer.parseInt(address[1]), (int) Await.TIMEOUT.toMillis());
    }

    /**
     * Runs a subcommand of {@code RAFT GROUP}, and returns how many milliseconds it took.
     *
     * @throws IOException also if the reply is an error
     */
    public double run(String... arguments) throws IOException {
        long begin = System.nanoTime();
        Object[] words =
                Stream.concat(Stream.of("RAFT", "GROUP"), Stream.of(arguments)).toArray();
        if (wire.call(words) instanceof RespTestClient.ErrorReply error) {
            throw new IOException("RAFT GROUP " + String.join(" ", arguments) + ": " + error.message());
        }
        return (System.nanoTime() - begin) / 1e6;
    }

    /** Sends a write to the selected group, without waiting for the reply. */
    public void sendWrite() throws IOException {
        wire.send("SET", "key", "value");
    }

    /** Waits for the reply to a write; returns false if a change of leader made the write fail. */
    public boolean awaitWrite() throws IOException {
        if (wire.receive() instanceof RespTestClient.ErrorReply error) {
            if (!RespTestClient.isTransient(error.message())) {
                throw new IOException("a write failed: " + error.message());
            }
            return false;
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
