package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.raft.core.model.cluster.RejectionReason;
import dev.huck.raft.core.model.message.RaftMessage.ReadIndexReply;
import dev.huck.raft.core.model.message.RaftMessage.ReadIndexRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests linearizable reads on nodes that are not the leader (dissertation §6.4). */
class FollowerReadsTest {
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
    private final ScriptedNode leader = cluster.elect();
    private final ScriptedNode follower = cluster.host(leader.id % 3 + 1);

    private List<RaftEffect.ReadReady> ready() {
        return follower.effectsOfType(RaftEffect.ReadReady.class);
    }

    @Test
    void followersReadIndexIsTheLeadersCommitIndexAtTheRequest() {
        cluster.propose(leader, "a");
        cluster.deliverAll();
        follower.step(new RaftEvent.Read(7, true));
        assertTrue(ready().isEmpty());
        cluster.deliverAll();
        assertEquals(List.of(new RaftEffect.ReadReady(7, leader.runningRaft().commitIndex())), ready());
    }

    @Test
    void oneReadIndexRequestServesAllWaitingReads() {
        follower.step(new RaftEvent.Read(1, true));
        follower.step(new RaftEvent.Read(2, true));
        follower.step(new RaftEvent.Read(3, true));
        assertEquals(
                1,
                cluster.network.stream()
                        .filter(ReadIndexRequest.class::isInstance)
                        .count());
        cluster.deliverAll();
        assertEquals(
                List.of(1L, 2L, 3L),
                ready().stream().map(RaftEffect.ReadReady::batch).toList());
    }

    @Test
    void leaderConfirmsAReadOnlyByAHeartbeatRoundSentAfterTheRequest() {
        follower.step(new RaftEvent.Read(1, true));
        ReadIndexRequest request = (ReadIndexRequest) cluster.network.removeFirst();
        cluster.run(300); // Many heartbeat rounds pass before the request arrives.
        cluster.cutOff.addAll(cluster.hosts.keySet());
        leader.step(new RaftEvent.MessageReceived(request));
        assertTrue(cluster.network.stream().noneMatch(ReadIndexReply.class::isInstance));
        assertTrue(ready().size() <= 1); // Only the read whose request the follower repeated may be ready.
    }

    @Test
    void aLateOrRepeatedReplyConfirmsNoNewerRead() {
        follower.step(new RaftEvent.Read(1, true));
        ReadIndexReply[] late = new ReadIndexReply[1];
        cluster.drop = message -> {
            if (message instanceof ReadIndexReply reply) {
                late[0] = reply;
            }
            return false;
        };
        cluster.deliverAll();
        assertEquals(1, ready().size());
        cluster.propose(leader, "a");
        cluster.deliverAll();
        follower.step(new RaftEvent.Read(2, true));
        cluster.network.clear();
        follower.step(new RaftEvent.MessageReceived(late[0]));
        assertEquals(1, ready().size());
    }

    @Test
    void replyToARequestFromBeforeARestartConfirmsNoRead() {
        follower.step(new RaftEvent.Read(1, true));
        ReadIndexRequest before = (ReadIndexRequest) cluster.network.removeFirst();
        follower.crash();
        follower.start();
        cluster.run(200);
        follower.step(new RaftEvent.Read(2, true));
        cluster.network.removeIf(ReadIndexRequest.class::isInstance);
        long term = follower.runningRaft().term();
        follower.step(
                new RaftEvent.MessageReceived(new ReadIndexReply(leader.id, follower.id, term, before.token() + 1, 1)));
        assertTrue(ready().isEmpty());
    }

    @Test
    void aLostRequestIsSentAgain() {
        cluster.drop = ReadIndexRequest.class::isInstance;
        follower.step(new RaftEvent.Read(1, true));
        cluster.run(150);
        assertTrue(ready().isEmpty());
        cluster.drop = message -> false;
        cluster.run(150);
        assertEquals(1, ready().size());
    }

    @Test
    void pendingReadsAreRejectedWhenTheLeaderIsLost() {
        cluster.cutOff.add(leader.id);
        follower.step(new RaftEvent.Read(1, true));
        cluster.run(3000);
        assertTrue(ready().isEmpty());
        assertEquals(
                List.of(new RaftEffect.Rejected(1, RejectionReason.NOT_LEADER)),
                follower.effectsOfType(RaftEffect.Rejected.class));
    }

    @Test
    void deposedLeaderConfirmsNoReadForAFollowerInItsPartition() {
        ScriptedRaftCluster five = ScriptedRaftCluster.of(5).start();
        ScriptedNode old = five.elect();
        ScriptedNode friend = five.host(old.id % 5 + 1);
        five.drop = message -> (message.from() == old.id || message.from() == friend.id)
                != (message.to() == old.id || message.to() == friend.id);
        friend.step(new RaftEvent.Read(1, true));
        five.run(3000);
        assertTrue(friend.effectsOfType(RaftEffect.ReadReady.class).isEmpty());
    }

    @Test
    void followerRejectsLeaderOnlyReads() {
        follower.step(new RaftEvent.Read(1, false));
        assertEquals(
                List.of(new RaftEffect.Rejected(1, RejectionReason.NOT_LEADER)),
                follower.effectsOfType(RaftEffect.Rejected.class));
    }

    @Test
    void leaderIgnoresAReadIndexRequestFromAnEarlierTerm() {
        leader.step(new RaftEvent.MessageReceived(new ReadIndexRequest(
                follower.id, leader.id, leader.runningRaft().term() - 1, 5)));
        assertTrue(cluster.network.isEmpty());
    }
}
