package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.SETTINGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.ReadIndexReply;
import dev.huck.runtime.message.RaftMessage.ReadIndexRequest;
import java.util.ArrayList;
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

    @Test
    void replyOfAnotherTermConfirmsNoRead() {
        follower.step(new RaftEvent.Read(1, true));
        ReadIndexRequest request = (ReadIndexRequest) cluster.network.removeLast();
        cluster.deliver(new ReadIndexReply(leader.id, follower.id, request.term() - 1, request.token(), 1));
        assertTrue(ready().isEmpty());
    }

    @Test
    void requestIsRepeatedUnchangedAfterExactlyOneHeartbeatInterval() {
        follower.step(new RaftEvent.Read(1, true));
        RaftMessage request = cluster.network.removeLast();
        cluster.now += SETTINGS.heartbeatNanos() - 1;
        assertEquals(cluster.now + 1, follower.runningRaft().deadline());
        follower.step(new RaftEvent.Tick());
        assertFalse(cluster.network.contains(request));
        cluster.now++;
        follower.step(new RaftEvent.Tick());
        assertTrue(cluster.network.contains(request));
    }

    @Test
    void leaderAtItsLimitOfPendingReadsOnlyReplacesRequestsThatAlreadyWait() {
        long other = 6 - leader.id - follower.id;
        long term = leader.runningRaft().term();
        leader.step(new RaftEvent.Read(0, false)); // The following reads wait for this one's heartbeat round.
        cluster.deliver(new ReadIndexRequest(follower.id, leader.id, term, 1));
        for (int batch = 2; batch < ReadIndex.MAX_PENDING_READS; batch++) {
            leader.runningRaft().step(cluster.now, new RaftEvent.Read(batch, false));
        }
        cluster.deliver(new ReadIndexRequest(other, leader.id, term, 2));
        cluster.deliver(new ReadIndexRequest(follower.id, leader.id, term, 3));
        List<Long> tokens = new ArrayList<>();
        cluster.drop = message -> message instanceof ReadIndexReply reply && tokens.add(reply.token());
        cluster.deliverAll();
        assertEquals(List.of(3L), tokens);
    }

    @Test
    void everyReadIsRejectedWhileTheNodeKnowsNoLeader() {
        follower.crash();
        follower.start();
        follower.step(new RaftEvent.Read(1, true));
        follower.step(new RaftEvent.Read(2, true));
        assertEquals(
                List.of(
                        new RaftEffect.Rejected(1, RejectionReason.NOT_LEADER),
                        new RaftEffect.Rejected(2, RejectionReason.NOT_LEADER)),
                follower.effectsOfType(RaftEffect.Rejected.class));
    }

    @Test
    void leaderIsConfirmingReadsFromAFollowersRequestUntilAQuorumHasAnswered() {
        assertFalse(leader.runningRaft().confirmsReads());
        cluster.deliver(new ReadIndexRequest(
                follower.id, leader.id, leader.runningRaft().term(), 1));
        assertTrue(leader.runningRaft().confirmsReads());
        assertEquals(1, leader.runningRaft().memoryUsage().reads());
        cluster.deliverAll();
        assertFalse(leader.runningRaft().confirmsReads());
    }

    @Test
    void soleVoterConfirmsALearnersReadAtOnce() {
        ScriptedRaftCluster alone = ScriptedRaftCluster.of(1).start();
        Raft raft = alone.host(1).runningRaft();
        alone.deliver(new ReadIndexRequest(2, 1, raft.term(), 7));
        assertEquals(List.of(new ReadIndexReply(1, 2, raft.term(), 7, raft.commitIndex())), List.copyOf(alone.network));
    }
}
