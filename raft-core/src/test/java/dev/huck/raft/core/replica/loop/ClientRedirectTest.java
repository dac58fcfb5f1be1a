package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.Redirect;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.core.replica.peer.PeerMessenger;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.runtime.memory.ClientMemoryBudget;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Tests what a leader does with its clients' connections when it stops leading. */
final class ClientRedirectTest {
    private final ManualCluster cluster = new ManualCluster();

    private TestNode leader(Redirect redirect) {
        return cluster.startVoters(2, () -> Options.builder().redirect(redirect))
                .get(0);
    }

    @Test
    void formerLeaderDisconnectsSentinelClients() {
        TestNode leader = leader(Redirect.SENTINEL);
        cluster.loses = envelope -> true;
        cluster.runUntil(() -> leader.node.status().role() != Role.LEADER);
        assertEquals(List.of("disconnect"), leader.clientRedirects);
    }

    @Test
    void formerLeaderThatForwardsKeepsItsClients() {
        TestNode leader = leader(Redirect.FORWARD);
        cluster.await(leader.node.transferLeadership(ManualCluster.address(2)));
        assertEquals(List.of(), leader.clientRedirects);
    }

    @Test
    void formerLeaderThatIsBeingRemovedMovesItsClientsBecauseItCanNotForward() {
        TestNode leader = leader(Redirect.FORWARD);
        BooleanSupplier isRemoved = () -> leader.node.raft().configuration().member(leader.storeId()) == null;
        cluster.loses = envelope -> isRemoved.getAsBoolean();
        leader.node.removeMember(leader.node.address());
        cluster.runUntil(isRemoved);
        CompletionStage<Void> transfer = leader.node.transferLeadership();
        cluster.run(0);
        NodeStatus status = leader.node.status();
        LogPosition last = leader.node.raft().last();
        leader.receive(
                status.clusterId(),
                leader.storeId(),
                new RaftMessage.Append(9, leader.storeId(), status.term() + 1, 1, 1, last, List.of(), 0));
        cluster.await(transfer);
        assertEquals(List.of("move to 127.0.0.1:9"), leader.clientRedirects);
    }

    @Test
    void shutdownDoesNotWaitToMoveClientsToALeaderOfUnknownAddress() {
        TestNode stopping = cluster.new TestNode(1);
        Transport transport = stopping.openTransport();
        PeerMessenger peers = new PeerMessenger(
                1, new DataDirectoryIncarnation(1, 1), transport.address(), transport, 1, new NodeMetrics());
        ShutdownClientDrainer drainer = new ShutdownClientDrainer(
                transport, peers, new ClientMemoryBudget(1 << 20), new PendingRequests(lost -> {}));
        assertTrue(drainer.move(2).toCompletableFuture().isDone());
        assertEquals(List.of(), stopping.clientRedirects);
    }
}
