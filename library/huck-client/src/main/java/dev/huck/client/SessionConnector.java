package dev.huck.client;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.ExactlyOnceClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Opens the connections of an {@link ExactlyOnceClient}. */
record SessionConnector(LeaderConnector nodes) implements ExactlyOnceClient.Nodes {
    @Override
    public Client connect(Optional<String> leader) throws IOException {
        return connect(leader, nodes.connectTimeout());
    }

    @Override
    public Client connect(Optional<String> leader, Duration limit) throws IOException {
        CompletableFuture<NodeConnection> connecting =
                nodes.connect(leader, null, (node, to) -> {}).toCompletableFuture();
        try {
            return connecting.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw new IOException(ConnectFailures.message(e.getCause()), e);
        } catch (TimeoutException | InterruptedException e) {
            var unused = connecting.thenAccept(NodeConnection::close);
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IOException("no node has answered yet", e);
        }
    }
}
