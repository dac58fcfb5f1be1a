package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.runtime.memory.ClientMemoryBudget;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Redirects and drains the client connections of a node that is shutting down. */
record ShutdownClientDrainer(
        Transport transport, PeerMessenger peers, ClientMemoryBudget budget, PendingRequests pending)
        implements GracefulShutdown.ClientConnections {
    /** How long clients are given to leave a node that has lost leadership or is stopping. */
    static final Duration MOVE_TIMEOUT = Duration.ofSeconds(2);

    @Override
    public CompletionStage<Void> move(long store) {
        String address = peers.addressOf(store);
        return address == null ? CompletableFuture.completedFuture(null) : transport.moveClients(address, MOVE_TIMEOUT);
    }

    @Override
    public void stop() {
        transport.stopClients();
    }

    @Override
    public boolean hasUnansweredCommands() {
        return budget.held() > 0 || !pending.isEmpty();
    }
}
