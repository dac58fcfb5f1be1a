package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.core.testing.ManualCluster;
import dev.huck.raft.core.testing.ManualCluster.TestNode;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.MemberStatusMessage.StatusReply;
import dev.huck.runtime.message.MemberStatusMessage.StatusRequest;
import dev.huck.runtime.message.RaftMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftEventLoopTest {
    private static final String THREE_NODES = "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3";

    private final ManualCluster cluster = new ManualCluster();

    @Test
    void leaderTermIsZeroOnAFollower() {
        List<TestNode> nodes = cluster.startVoters(2, Options::builder);
        RaftNode leader = nodes.get(0).node;
        assertEquals(
                leader.status().term(),
                leader.asReplica().context().proposer().state().leaderTerm());
        assertEquals(
                0, nodes.get(1).node.asReplica().context().proposer().state().leaderTerm());
    }

    @Test
    void leaderStaysWhileAnotherGroupOccupiesItsStateMachinesThread() {
        TestNode leader = cluster.startVoters(2, () -> Options.builder().requestTimeout(Duration.ofMinutes(1)))
                .get(0);
        long term = leader.node.status().term();
        leader.occupyMachineThread(true);
        CompletionStage<Result> write = leader.node.client().send("inc");
        cluster.run(30_000);
        assertEquals(Role.LEADER, leader.node.status().role());
        assertEquals(term, leader.node.status().term());
        leader.occupyMachineThread(false);
        assertEquals(new Result.Int(1), cluster.await(write));
    }

    @Test
    void nodeThatIsKilledBeforeItsEventLoopStartsStillStops() {
        TestNode killed = cluster.new TestNode(1);
        killed.onTransportStart = RaftNode::kill;
        killed.start(Options.builder());
        assertTrue(killed.node.isEventLoopStopped());
        assertEquals(
                "ERR the node was killed",
                cluster.awaitFailure(killed.node.shutdown()).getMessage());
    }

    @Test
    void followerHandlesNoMoreMessagesOnceItsLeaderContradictsCommittedEntries() {
        TestNode follower = cluster.startVoters(2, Options::builder).get(1);
        NodeStatus status = follower.node.status();
        long self = follower.storeId();
        long term = status.term() + 1;
        LogEntry conflicting = new LogEntry(1, term, LogEntryCodec.noop(0));
        follower.receive(
                status.clusterId(),
                self,
                new RaftMessage.Append(9, self, term, 1, 1, LogPosition.START, List.of(conflicting), 0));
        // The last question does not fit into the batch that fails, so its batch runs before the node has stopped.
        for (int call = 1; call <= 4096; call++) {
            follower.receive(status.clusterId(), self, new StatusRequest(call));
        }
        follower.sent.clear();
        cluster.run(0);
        assertEquals(List.of(), follower.sent(StatusReply.class));
        Throwable failure = cluster.awaitFailure(follower.node.shutdown());
        assertTrue(failure.getMessage().contains("a majority has lost acknowledged entries"), failure.getMessage());
        assertFalse(DataLossErrors.isLearnerAheadOfLeader(failure), "the follower is a voter");
    }

    @Test
    void commandIsToldWhatTheClusterStillWaitsFor() {
        TestNode first = cluster.start(1, Options.builder().expect(3).join(THREE_NODES));
        String reply = cluster.await(first.node.client().send("inc")).toString();
        assertTrue(reply.contains("CLUSTERDOWN there is no cluster yet: "), reply);
    }

    @Test
    void onlyTheElectedFounderStopsToRestoreTheBackup(@TempDir Path folder) throws IOException {
        Path backup = cluster.start(4, Options.builder()).backUp(folder);
        List<RaftNode> nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(number -> cluster.start(
                                number,
                                Options.builder().expect(3).join(THREE_NODES).restore(backup))
                        .node)
                .toList();
        cluster.runUntil(() -> nodes.stream().anyMatch(RaftNode::isEventLoopStopped));
        List<RaftNode> stopped =
                nodes.stream().filter(RaftNode::isEventLoopStopped).toList();
        assertEquals(1, stopped.size());
        String message = cluster.awaitFailure(stopped.get(0).shutdown()).getMessage();
        assertTrue(message.startsWith("RESTORING"), message);
        assertEquals(0, stopped.get(0).raft().last().index());
    }
}
