package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests linearizable reads on the leader (dissertation §6.4). */
class LinearizableReadsTest {

    @Test
    void readIsConfirmedByAHeartbeatRoundSentAfterItArrived() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        leader.step(new RaftEvent.Read(1, false));
        assertTrue(leader.effectsOfType(RaftEffect.ReadReady.class).isEmpty());
        cluster.deliverAll();
        assertEquals(1, leader.effectsOfType(RaftEffect.ReadReady.class).size());
        assertEquals(
                leader.runningRaft().commitIndex(),
                leader.effectsOfType(RaftEffect.ReadReady.class).get(0).index());
    }

    @Test
    void deposedLeaderThatDoesNotKnowItConfirmsNoRead() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode old = cluster.elect();
        cluster.frozen.add(old.id); // Freeze the old leader, or its own timer would make it step down.
        cluster.cutOff.add(old.id);
        cluster.elect();
        cluster.cutOff.clear();
        cluster.frozen.clear();
        assertEquals(Role.LEADER, old.runningRaft().role());
        old.step(new RaftEvent.Read(1, false));
        assertTrue(old.effectsOfType(RaftEffect.Rejected.class).isEmpty(), "it does not know yet");
        cluster.deliverAll();
        assertTrue(old.effectsOfType(RaftEffect.ReadReady.class).isEmpty());
        assertEquals(1, old.effectsOfType(RaftEffect.Rejected.class).size());
    }

    @Test
    void noReadIsServedBeforeTheTermsFirstEntryIsCommitted() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        cluster.drop = message -> message instanceof RaftMessage.Append append
                && !append.entries().isEmpty();
        ScriptedNode leader = cluster.elect();
        long opening = leader.runningRaft().last().index();
        leader.step(new RaftEvent.Read(1, false));
        cluster.run(1000);
        assertEquals(
                Role.LEADER,
                leader.runningRaft().role(),
                "its heartbeats are answered: a round is confirmed all the time");
        assertTrue(leader.runningRaft().commitIndex() < opening);
        assertTrue(leader.effectsOfType(RaftEffect.ReadReady.class).isEmpty());
        cluster.drop = message -> false;
        cluster.run(2000);
        assertEquals(1, leader.effectsOfType(RaftEffect.ReadReady.class).size());
        assertTrue(leader.effectsOfType(RaftEffect.ReadReady.class).get(0).index() >= opening);
    }

    @Test
    void readsBeyondThePendingLimitAreRejectedAsBusy() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.drop = message -> message instanceof RaftMessage.AppendReply;
        for (int batch = 1; batch <= ReadIndex.MAX_PENDING_READS + 2; batch++) {
            leader.step(new RaftEvent.Read(batch, false));
        }
        assertEquals(4096, leader.runningRaft().memoryUsage().reads());
        assertEquals(
                List.of(
                        new RaftEffect.Rejected(ReadIndex.MAX_PENDING_READS + 1, RejectionReason.BUSY),
                        new RaftEffect.Rejected(ReadIndex.MAX_PENDING_READS + 2, RejectionReason.BUSY)),
                leader.effectsOfType(RaftEffect.Rejected.class));
        cluster.drop = message -> false;
        cluster.run(300);
        assertEquals(
                ReadIndex.MAX_PENDING_READS,
                leader.effectsOfType(RaftEffect.ReadReady.class).size());
        assertEquals(0, leader.runningRaft().memoryUsage().reads());
    }

    @Test
    void followerHasTheSameLimitOfPendingReadsAsTheLeader() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        ScriptedNode follower = cluster.host(leader.id == 1 ? 2 : 1);
        cluster.drop = message -> message instanceof RaftMessage.ReadIndexReply;
        for (int batch = 1; batch <= ReadIndex.MAX_PENDING_READS + 1; batch++) {
            follower.step(new RaftEvent.Read(batch, true));
        }
        assertEquals(4096, follower.runningRaft().memoryUsage().reads());
        assertEquals(
                List.of(new RaftEffect.Rejected(ReadIndex.MAX_PENDING_READS + 1, RejectionReason.BUSY)),
                follower.effectsOfType(RaftEffect.Rejected.class));
        cluster.drop = message -> false;
        cluster.run(500);
        assertEquals(
                ReadIndex.MAX_PENDING_READS,
                follower.effectsOfType(RaftEffect.ReadReady.class).size());
    }

    @Test
    void aLeaseEndsWhenAQuorumHasNotAnswered() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long[] beat = cluster.trackHeartbeats();
        cluster.run(200);
        cluster.cutOff.add(leader.id);
        cluster.run(200);
        assertTrue(beat[0] < cluster.now - 200 * ScriptedRaftCluster.MILLIS);
        assertEquals(beat[0] + ScriptedRaftCluster.LEASE, leader.runningRaft().leaseUntil());
    }

    @Test
    void leaseIsVoidOnceTimeoutNowWasSent() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.drop = message -> message instanceof RaftMessage.TimeoutNow;
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.run(200);
        assertFalse(cluster.now < leader.runningRaft().leaseUntil());
    }
}
