package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Tests leader leases (dissertation §6.4.1): a lease lasts 0.9 times the minimum election timeout, counted from when
 * the confirmed heartbeat was sent.
 */
class LeaderLeaseTest {
    private static final long MILLIS = ScriptedRaftCluster.MILLIS;
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
    private final ScriptedNode leader = cluster.elect();

    private boolean hasLease() {
        return cluster.now < leader.runningRaft().leaseUntil();
    }

    @Test
    void leaseCountsFromWhenTheConfirmedHeartbeatWasSent() {
        long[] beat = cluster.trackHeartbeats();
        cluster.run(200);
        Predicate<RaftMessage> watched = cluster.drop;
        AppendReply[] late = new AppendReply[1];
        cluster.drop = message -> {
            if (message instanceof AppendReply reply) {
                late[0] = reply;
                return true;
            }
            return watched.test(message);
        };
        cluster.run(100);
        long sent = beat[0];
        cluster.drop = message -> message instanceof Append || message instanceof AppendReply;
        cluster.run(200);
        // The reply arrives now, but the heartbeat that it answers was sent at least 200 ms ago.
        leader.step(new RaftEvent.MessageReceived(late[0]));
        assertEquals(sent + ScriptedRaftCluster.LEASE, leader.runningRaft().leaseUntil());
        assertTrue(sent <= cluster.now - 200 * MILLIS);
    }

    @Test
    void leaseIsVoidDuringALeadershipTransferEvenBeforeTimeoutNowIsSent() {
        assertTrue(hasLease());
        cluster.cutOff.add(leader.id); // Cutting off the leader keeps the transferee from catching up at once.
        cluster.propose(leader, "a");
        leader.step(new RaftEvent.TransferLeadership(0));
        assertTrue(cluster.network.stream().noneMatch(TimeoutNow.class::isInstance));
        assertFalse(hasLease());
    }

    @Test
    void leaseStaysVoidForTheTermOnceTimeoutNowWasSent() {
        cluster.drop = TimeoutNow.class::isInstance;
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.run(2000);
        assertEquals(Role.LEADER, leader.runningRaft().role());
        assertFalse(hasLease(), "the offer may still arrive");
    }

    @Test
    void voterInContactWithItsLeaderIgnoresVoteRequestsExceptForATransfer() {
        ScriptedNode voter = cluster.host(leader.id % 3 + 1);
        long other = 6 - leader.id - voter.id;
        long term = voter.runningRaft().term();
        voter.step(new RaftEvent.MessageReceived(
                new RequestVote(other, voter.id, term + 1, voter.runningRaft().last(), false)));
        assertEquals(term, voter.runningRaft().term());
        voter.step(new RaftEvent.MessageReceived(
                new RequestVote(other, voter.id, term + 1, voter.runningRaft().last(), true)));
        assertEquals(term + 1, voter.runningRaft().term());
    }

    @Test
    void leaseIsVoidAfterAPauseUntilALaterHeartbeatIsConfirmed() {
        assertTrue(hasLease());
        cluster.now += 310 * MILLIS; // This jump is shorter than a lease, but long enough to count as a process pause.
        leader.step(
                new RaftEvent.Propose(99, java.util.List.of(dev.huck.raft.api.Command.of("a")), cluster.now, 1, null));
        assertFalse(hasLease());
        cluster.deliverAll();
        assertFalse(hasLease(), "an answer to what left before the pause");
        cluster.run(200);
        assertTrue(hasLease());
    }

    @Test
    void leaseIsVoidAfterAProcessPausedEvent() {
        leader.step(new RaftEvent.ProcessPaused());
        assertFalse(hasLease());
        cluster.run(200);
        assertTrue(hasLease());
    }

    @Test
    void leaseIsVoidAfterAMembershipChangeUntilTheNewQuorumConfirmsAHeartbeat() {
        assertTrue(hasLease());
        cluster.cutOff.add(leader.id);
        leader.step(new RaftEvent.ChangeMembers(1, change(ScriptedRaftCluster.member(4, VotingStatus.JOINING))));
        assertFalse(hasLease());
        cluster.cutOff.clear();
        cluster.run(300);
        assertTrue(hasLease());
    }

    /** The remaining node elects itself as soon as it restarts, because it is the only voter. */
    @Test
    void aLeaderThatRemovesItselfHasNoLease() {
        ScriptedRaftCluster two = ScriptedRaftCluster.of(2).start();
        ScriptedNode removed = two.elect();
        ScriptedNode left = two.host(3 - removed.id);
        two.run(500);
        two.proposeChange(removed, ConfigurationChange.of(new ConfigurationChange.Remove(removed.id)));
        while (removed.runningRaft().configuration().isVoter(removed.id)) {
            two.deliver(two.network.removeFirst());
        }
        left.slowDisk = true; // With a slow disk, the node answers heartbeats, but the removal does not commit.
        two.run(300);
        assertEquals(Role.LEADER, removed.runningRaft().role());
        assertFalse(two.now < removed.runningRaft().leaseUntil());
    }

    private static ConfigurationChange change(Member member) {
        return ConfigurationChange.of(new ConfigurationChange.Add(member));
    }

    @Test
    void soleVoterHasALeaseWithoutAnyHeartbeatReplies() {
        ScriptedRaftCluster one = ScriptedRaftCluster.of(1).start();
        ScriptedNode sole = one.elect();
        one.now += 10_000 * MILLIS;
        assertTrue(one.now < sole.runningRaft().leaseUntil());
    }

    @Test
    void formerSoleVoterNeedsTheNewVotersRepliesForItsLease() {
        ScriptedRaftCluster one = ScriptedRaftCluster.of(1).start();
        ScriptedNode sole = one.elect();
        ScriptedNode second = one.add(2);
        second.start();
        sole.step(new RaftEvent.ChangeMembers(1, change(ScriptedRaftCluster.member(2, VotingStatus.JOINING))));
        one.run(500);
        assertEquals(
                2,
                sole.runningRaft().configuration().members().stream()
                        .filter(m -> m.votingStatus() == VotingStatus.VOTER)
                        .count());
        long[] beat = one.trackHeartbeats();
        one.run(200);
        one.cutOff.add(2L);
        one.run(200);
        assertEquals(beat[0] + ScriptedRaftCluster.LEASE, sole.runningRaft().leaseUntil());
    }
}
