package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests that a leader proposes a change of voters only after replies to a heartbeat round that it sent after the
 * request; older replies do not count.
 */
class MembershipChangeQuorumCheckTest {
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
    private final ScriptedNode leader = cluster.elect();
    private final ScriptedNode first = other(leader);
    private final ScriptedNode second = other(leader, first);

    private ScriptedNode other(ScriptedNode... known) {
        return cluster.hosts.values().stream()
                .filter(host -> !List.of(known).contains(host))
                .findFirst()
                .orElseThrow();
    }

    private void remove(long request, ScriptedNode host) {
        leader.step(
                new RaftEvent.ChangeMembers(request, ConfigurationChange.of(new ConfigurationChange.Remove(host.id))));
    }

    private boolean isJoint() {
        return leader.runningRaft().configuration().isJoint();
    }

    private List<RaftEffect.MembershipChangeEnded> ended() {
        return leader.effectsOfType(RaftEffect.MembershipChangeEnded.class);
    }

    private static List<Long> unfit(RaftEffect.MembershipChangeEnded refused) {
        return refused.unfit().stream().map(Member::storeId).toList();
    }

    @Test
    void changeIsProposedOnceTheNewQuorumHasAnsweredALaterHeartbeat() {
        cluster.network.clear();
        remove(1, second);
        assertFalse(isJoint(), "replies from before the request must not count");
        cluster.drop = message -> message.from() == second.id;
        cluster.deliverAll();
        assertTrue(
                isJoint() || leader.runningRaft().configuration().member(second.id) == null,
                "only the first is needed");
    }

    @Test
    void replyToAHeartbeatSentBeforeTheChangeRequestDoesNotCount() {
        List<RaftMessage> late = new ArrayList<>();
        cluster.drop = message -> message.to() == leader.id && late.add(message);
        cluster.run(100);
        assertFalse(late.isEmpty());
        remove(1, second);
        cluster.network.clear();
        cluster.drop = message -> false;
        late.forEach(cluster::deliver);
        assertFalse(isJoint());
    }

    @Test
    void changeThatNeedsAVoterThatJustCrashedIsRefused() {
        first.crash();
        remove(1, second);
        cluster.deliverAll();
        assertFalse(isJoint(), "it answered until a moment ago");
        cluster.run(700);
        assertEquals(RejectionReason.UNFIT_VOTERS, ended().get(0).reason());
        assertTrue(ended().get(0).outcomeKnown());
        assertEquals(List.of(first.id), unfit(ended().get(0)));
        assertEquals(3, leader.runningRaft().configuration().members().size());
    }

    @Test
    void changeThatNeedsAVoterThatJustLostPowerIsRefused() {
        cluster.drop = message -> message instanceof RaftMessage.RecoveryTarget;
        first.losePower(0);
        first.start();
        remove(1, second);
        cluster.deliverAll();
        assertFalse(isJoint());
        cluster.run(700);
        assertEquals(RejectionReason.UNFIT_VOTERS, ended().get(0).reason());
        assertEquals(List.of(first.id), unfit(ended().get(0)));
    }

    @Test
    void delayedReplyFromBeforeAPowerLossDoesNotMakeAVoterCount() {
        List<RaftMessage> late = new ArrayList<>();
        cluster.drop = message -> message.from() == first.id && late.add(message);
        cluster.run(100);
        assertFalse(late.isEmpty());
        first.losePower(0);
        first.start();
        cluster.drop = message -> message instanceof RaftMessage.RecoveryTarget;
        remove(1, second);
        cluster.deliverAll();
        late.forEach(cluster::deliver);
        cluster.deliverAll();
        assertFalse(isJoint());
    }

    @Test
    void changeSucceedsIfARecoveringVoterCatchesUpWhileItWaits() {
        cluster.drop = message -> message instanceof RaftMessage.RecoveryTarget;
        first.losePower(0);
        first.start();
        remove(1, second);
        cluster.run(200);
        assertFalse(isJoint());
        cluster.drop = message -> false;
        cluster.run(300);
        assertNull(ended().get(0).reason());
        assertEquals(2, leader.runningRaft().configuration().members().size());
    }

    @Test
    void secondChangeIsRefusedWhileTheFirstWaitsForHeartbeatReplies() {
        remove(1, first);
        remove(2, second);
        assertEquals(2, ended().get(0).request());
        assertEquals(RejectionReason.CHANGE_IN_PROGRESS, ended().get(0).reason());
        cluster.run(300);
        assertEquals(1, ended().get(1).request());
        assertNull(ended().get(1).reason());
    }

    @Test
    void pendingChangeIsRefusedForGoodWhenTheLeaderLosesLeadership() {
        cluster.cutOff.add(leader.id);
        remove(1, second);
        cluster.run(2_000);
        assertFalse(leader.runningRaft().role() == Role.LEADER);
        assertEquals(RejectionReason.NOT_LEADER, ended().get(0).reason());
        assertTrue(ended().get(0).outcomeKnown(), "it was never proposed");
        cluster.cutOff.clear();
        cluster.run(3_000);
        assertEquals(1, ended().size());
        assertEquals(3, cluster.elect().runningRaft().configuration().members().size());
    }

    @Test
    void pendingChangeIsRefusedWhenTheLeaderTransfersLeadership() {
        remove(1, second);
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.deliverAll();
        assertEquals(RejectionReason.TRANSFERRING, ended().get(0).reason());
        assertFalse(isJoint());
    }

    @Test
    void addressChangeIsProposedWithoutWaitingForHeartbeatReplies() {
        cluster.network.clear();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Update(first.id, "elsewhere:1", Member.SupportedVersions.CURRENT))));
        Member moved =
                Objects.requireNonNull(leader.runningRaft().configuration().member(first.id));
        assertEquals("elsewhere:1", moved.address());
    }

    @Test
    void recoveringLeaderDoesNotCountItselfInTheNewQuorum() {
        cluster.run(300);
        cluster.hosts.values().forEach(host -> host.losePower(0));
        cluster.start();
        ScriptedNode elected = null;
        while (elected == null) {
            if (cluster.network.isEmpty()) {
                cluster.tick();
                continue;
            }
            RaftMessage message = cluster.network.removeFirst();
            ScriptedNode to = cluster.host(message.to());
            to.slowDisk |= message instanceof RaftMessage.VoteReply;
            cluster.deliver(message);
            elected = to.runningRaft().role() == Role.LEADER ? to : null;
        }
        cluster.run(300);
        assertEquals(DataLossCause.POWER, elected.runningRaft().loss(), "the end of the recovery is not on disk yet");
        long removed = other(elected).id;
        elected.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(removed))));
        cluster.run(650);
        RaftEffect.MembershipChangeEnded refused =
                elected.effectsOfType(RaftEffect.MembershipChangeEnded.class).get(0);
        assertEquals(RejectionReason.UNFIT_VOTERS, refused.reason());
        assertEquals(List.of(elected.id), unfit(refused));
    }

    /** Lets a new member catch up while the other voters' replies are held back, and returns those replies. */
    private List<RaftMessage> startPendingPromotion() {
        ScriptedNode newcomer = cluster.add(4);
        newcomer.hardState = new HardState(0, 0);
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(4, VotingStatus.JOINING)))));
        cluster.run(200);
        newcomer.start();
        List<RaftMessage> late = new ArrayList<>();
        cluster.drop = message -> message.to() == leader.id && message.from() != 4 && late.add(message);
        cluster.run(300);
        assertEquals(VotingStatus.JOINING, voting(4));
        cluster.drop = message -> false;
        cluster.network.clear();
        return late;
    }

    private VotingStatus voting(long id) {
        return Objects.requireNonNull(leader.runningRaft().configuration().member(id))
                .votingStatus();
    }

    @Test
    void newMemberIsPromotedOnlyAfterTheVotersHaveAnsweredALaterHeartbeat() {
        List<RaftMessage> late = startPendingPromotion();
        late.forEach(cluster::deliver);
        assertEquals(VotingStatus.INCOMING, voting(4));
        cluster.run(500);
        assertEquals(VotingStatus.VOTER, voting(4));
    }

    @Test
    void newMemberThatStopsRespondingAfterCatchingUpIsNotPromoted() {
        ScriptedNode newcomer = cluster.add(4);
        newcomer.hardState = new HardState(0, 0);
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(4, VotingStatus.JOINING)))));
        cluster.run(200);
        newcomer.start();
        boolean[] silent = {false};
        cluster.drop = message -> {
            boolean now = silent[0];
            silent[0] |= message instanceof RaftMessage.AppendReply reply
                    && reply.from() == 4
                    && reply.match() == leader.runningRaft().last().index();
            return now && message.from() == 4;
        };
        cluster.run(300);
        assertTrue(silent[0]);
        assertEquals(VotingStatus.JOINING, voting(4));
        cluster.drop = message -> false;
        cluster.run(300);
        assertEquals(VotingStatus.VOTER, voting(4));
    }

    @Test
    void pendingChangeTakesPrecedenceOverAPromotion() {
        List<RaftMessage> late = startPendingPromotion();
        remove(2, second);
        late.forEach(cluster::deliver);
        assertEquals(VotingStatus.JOINING, voting(4));
        cluster.run(500);
        assertEquals(2, ended().get(0).request());
        assertNull(ended().get(0).reason());
        assertEquals(VotingStatus.VOTER, voting(4));
    }

    @Test
    void leaderPromotesNoMemberDuringALeadershipTransfer() {
        List<RaftMessage> late = startPendingPromotion();
        leader.step(new RaftEvent.TransferLeadership(0));
        late.forEach(cluster::deliver);
        assertEquals(VotingStatus.JOINING, voting(4));
    }

    @Test
    void expiredRoundOfAPromotionIsRepeatedAtTheNextTickAndNotAfterAnyEvent() {
        ScriptedPeers peers = new ScriptedPeers(3);
        // The round then expires between two regular heartbeats.
        peers.pass(ScriptedRaftCluster.SETTINGS.heartbeatNanos() / 2, 2);
        peers.change(new ConfigurationChange.Add(ScriptedRaftCluster.member(4, VotingStatus.JOINING)));
        long last = peers.raft.last().index();
        peers.acknowledge(2, last);
        peers.acknowledge(4, last);
        long half = ScriptedRaftCluster.SETTINGS.electionMinNanos() / 2;
        peers.pass(half, 4);
        // A recovering voter's reply keeps the leader in office, but does not count for the promotion.
        peers.receive(peers.reply(3, peers.replication.newestRound(), last, 7, last));
        peers.pass(half - 1, 4);
        long round = peers.replication.newestRound();
        peers.cluster.now++;
        peers.propose(100);
        assertEquals(round, peers.replication.newestRound());
        peers.node.step(new RaftEvent.Tick());
        assertEquals(round + 1, peers.replication.newestRound());
    }
}
