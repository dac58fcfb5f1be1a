package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.RecoveryQuery;
import dev.huck.runtime.message.RaftMessage.RecoveryQueryReply;
import dev.huck.runtime.message.RaftMessage.RecoveryTarget;
import dev.huck.runtime.message.RaftMessage.RequestVote;
import dev.huck.runtime.message.RaftMessage.TimeoutNow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests a node that may have lost entries that it acknowledged, as can happen at durability MEDIUM and LOW. */
class DataLossRecoveryTest {
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();

    private ScriptedNode follower(ScriptedNode leader) {
        return cluster.hosts.values().stream()
                .filter(host -> host != leader)
                .findFirst()
                .orElseThrow();
    }

    private ScriptedNode other(ScriptedNode... known) {
        return cluster.hosts.values().stream()
                .filter(host -> !List.of(known).contains(host))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Commits three entries, then lets a follower lose the last two entries in a power failure. Returns that follower.
     */
    private ScriptedNode followerThatLostEntries(ScriptedNode leader) {
        for (String name : List.of("a", "b", "c")) {
            cluster.propose(leader, name);
            cluster.deliverAll();
        }
        ScriptedNode victim = follower(leader);
        victim.losePower(2);
        return victim;
    }

    @Test
    void recoveringNodeDoesNotVoteForACandidateThatLacksItsLostEntries() {
        ScriptedNode leader = cluster.elect();
        cluster.cutOff.add(other(leader, follower(leader)).id);
        ScriptedNode victim = followerThatLostEntries(leader); // Now only the leader has all committed entries.
        ScriptedNode behind = other(leader, victim);
        leader.crash();
        cluster.cutOff.clear();
        victim.start();
        cluster.run(20_000);
        assertEquals(Role.FOLLOWER, victim.runningRaft().role());
        assertFalse(behind.runningRaft().role() == Role.LEADER, "elected without what was committed");
        leader.start();
        cluster.elect();
        cluster.run(1_000);
        cluster.commands().values().forEach(commands -> assertEquals(List.of("a", "b", "c"), commands));
    }

    @Test
    void nodeVotesAgainAfterTheLeaderHasRestoredItsLostEntries() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        victim.start();
        assertEquals(DataLossCause.POWER, victim.runningRaft().loss());
        cluster.run(500);
        assertEquals(DataLossCause.NONE, victim.runningRaft().loss());
        assertEquals(leader.runningRaft().last(), victim.runningRaft().last());
        leader.crash();
        assertTrue(cluster.elect() != leader);
    }

    @Test
    void recoveringNodesEntriesDoNotCountTowardsACommit() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        long committed = leader.runningRaft().commitIndex();
        cluster.cutOff.add(other(leader, victim).id);
        // Without the recovery target, the node never finishes its recovery.
        cluster.drop = message -> message instanceof RecoveryTarget;
        victim.start();
        cluster.propose(leader, "d");
        cluster.run(500);
        assertEquals(leader.runningRaft().last(), victim.runningRaft().last());
        assertEquals(committed, leader.runningRaft().commitIndex());
        assertEquals(Role.LEADER, leader.runningRaft().role(), "its answers still count as contact");
        cluster.drop = message -> false;
        cluster.run(200);
        assertEquals(committed + 1, leader.runningRaft().commitIndex());
    }

    @Test
    void acknowledgementFromBeforeACrashDoesNotCoverLaterEntries() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = follower(leader);
        cluster.cutOff.add(other(leader, victim).id);
        List<RaftMessage> late = new ArrayList<>();
        cluster.drop = message -> message instanceof AppendReply && late.add(message);
        cluster.propose(leader, "a");
        cluster.deliverAll();
        victim.losePower(1);
        victim.start();
        cluster.drop = message -> message instanceof RecoveryTarget;
        cluster.propose(leader, "b");
        cluster.run(300);
        long committed = leader.runningRaft().commitIndex();
        late.forEach(cluster::deliver);
        cluster.deliverAll();
        assertTrue(leader.runningRaft().commitIndex() <= committed + 1, "b is counted too");
        assertTrue(
                leader.runningRaft().commitIndex() < leader.runningRaft().last().index());
    }

    @Test
    void recoveryTargetWithAWrongNonceIsIgnored() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        cluster.drop = message -> message instanceof RecoveryTarget;
        victim.start();
        cluster.run(200);
        LogPosition first = new LogPosition(1, 1);
        cluster.drop = message -> false;
        cluster.deliver(
                new RecoveryTarget(leader.id, victim.id, leader.runningRaft().term(), 0, first.index()));
        cluster.deliver(
                new RecoveryTarget(leader.id, victim.id, leader.runningRaft().term(), 4711, first.index()));
        assertEquals(DataLossCause.POWER, victim.runningRaft().loss());
    }

    @Test
    void recoveryTargetFromAnEarlierLeaderIsIgnored() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        List<RaftMessage> late = new ArrayList<>();
        cluster.drop = message -> message instanceof RecoveryTarget && late.add(message);
        victim.start();
        cluster.run(200);
        assertFalse(late.isEmpty());
        long before = victim.runningRaft().term();
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.run(400);
        assertTrue(victim.runningRaft().term() > before);
        late.removeIf(message -> message.term() > before);
        Predicate<RaftMessage> all = cluster.drop;
        cluster.drop = message -> false;
        late.forEach(cluster::deliver);
        cluster.drop = all;
        assertEquals(DataLossCause.POWER, victim.runningRaft().loss());
    }

    @Test
    void recoveryEndsOnlyAfterTheLogIsSynced() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        victim.start();
        victim.slowDisk = true;
        cluster.run(500);
        assertEquals(DataLossCause.POWER, victim.runningRaft().loss());
        victim.slowDisk = false;
        victim.write();
        cluster.run(500);
        assertEquals(DataLossCause.NONE, victim.runningRaft().loss());
    }

    @Test
    void recoveringNodeDoesNotAcceptALeadershipTransfer() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        cluster.drop = message -> message instanceof RecoveryTarget;
        victim.start();
        cluster.run(200);
        long term = leader.runningRaft().term();
        cluster.deliver(new TimeoutNow(leader.id, victim.id, term));
        cluster.deliverAll();
        assertEquals(term, victim.runningRaft().term());
        cluster.cutOff.add(other(leader, victim).id);
        cluster.run(200);
        leader.step(new RaftEvent.TransferLeadership(0));
        cluster.run(300);
        assertEquals(Role.FOLLOWER, victim.runningRaft().role());
    }

    @Test
    void aRecoveringNodeGrantsNoVote() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        cluster.cutOff.add(leader.id);
        victim.start();
        cluster.run(700);
        long term = leader.runningRaft().term() + 5;
        cluster.deliver(new RequestVote(other(leader, victim).id, victim.id, term, new LogPosition(99, term), true));
        assertEquals(0, victim.runningRaft().vote());
    }

    @Test
    void mostUpToDateLogIsElectedWhenAllNodesLosePower() {
        ScriptedNode leader = cluster.elect();
        for (String name : List.of("a", "b", "c")) {
            cluster.propose(leader, name);
        }
        cluster.run(300);
        cluster.host(1).losePower(3);
        cluster.host(2).losePower(1);
        cluster.host(3).losePower(2);
        cluster.start();
        cluster.elect();
        cluster.run(2_000);
        assertEquals(
                1,
                cluster.host(1).effectsOfType(RaftEffect.DataLossAccepted.class).size());
        cluster.hosts
                .values()
                .forEach(host ->
                        assertEquals(DataLossCause.NONE, host.runningRaft().loss()));
        List<String> left = cluster.host(2).commands();
        assertEquals(List.of("a", "b"), left.subList(0, 2));
        cluster.commands().values().forEach(commands -> assertEquals(left, commands));
    }

    @Test
    void majorityThatLostPowerWaitsForTheVoterThatIsDown() {
        ScriptedNode leader = cluster.elect();
        cluster.run(300);
        cluster.host(1).losePower(0);
        cluster.host(2).losePower(0);
        cluster.host(3).crash();
        cluster.host(1).start();
        cluster.host(2).start();
        cluster.run(20_000);
        assertEquals(Role.FOLLOWER, cluster.host(1).runningRaft().role());
        RaftEffect.RecoveryWaiting waits = cluster.host(1)
                .effectsOfType(RaftEffect.RecoveryWaiting.class)
                .get(cluster.host(1)
                                .effectsOfType(RaftEffect.RecoveryWaiting.class)
                                .size()
                        - 1);
        assertEquals(List.of(3L), waits.silent());
        cluster.host(3).start();
        assertTrue(cluster.elect() != null && leader != null);
    }

    /** One voter's scripted reply to a recovery query: its run id, and whether it is recovering. */
    private record ScriptedQueryReply(
            long run,
            boolean recovering,
            LogPosition last,
            @Nullable Configuration configuration) {
        ScriptedQueryReply(long run, boolean recovering) {
            this(run, recovering, new LogPosition(1, 1), null);
        }
    }

    /**
     * One of five voters, which has lost power and receives only the query replies that the test scripts; a null reply
     * is not sent.
     */
    private static final class QueryingNode {
        final ScriptedRaftCluster five = ScriptedRaftCluster.of(5);
        final ScriptedNode host = five.host(1);
        /** The nonces of the query rounds that the node sent before it accepted the data loss. */
        final List<Long> rounds = new ArrayList<>();

        QueryingNode(BiFunction<Long, Integer, @Nullable ScriptedQueryReply> others) {
            host.loss = DataLossCause.POWER;
            host.start();
            for (int i = 0; i < 2_000 && !hasGivenUp(); i++) {
                five.tick();
                while (!five.network.isEmpty()) {
                    if (five.network.removeFirst() instanceof RecoveryQuery query) {
                        answer(query, others);
                    }
                }
            }
        }

        private void answer(RecoveryQuery query, BiFunction<Long, Integer, @Nullable ScriptedQueryReply> others) {
            if (!rounds.contains(query.nonce())) {
                rounds.add(query.nonce());
            }
            ScriptedQueryReply scripted = others.apply(query.to(), rounds.indexOf(query.nonce()) + 1);
            if (scripted != null) {
                host.step(new RaftEvent.MessageReceived(new RecoveryQueryReply(
                        query.to(),
                        1,
                        1,
                        query.nonce(),
                        scripted.run,
                        scripted.recovering,
                        false,
                        scripted.last,
                        scripted.configuration != null
                                ? scripted.configuration
                                : host.runningRaft().configuration())));
            }
        }

        boolean hasGivenUp() {
            return !host.effectsOfType(RaftEffect.DataLossAccepted.class).isEmpty();
        }
    }

    @Test
    void dataLossIsAcceptedAfterAllVotersReplyTwiceAndAMajorityIsRecovering() {
        QueryingNode asker = new QueryingNode((voter, round) -> new ScriptedQueryReply(voter, voter <= 3));
        assertTrue(asker.hasGivenUp());
        assertEquals(2, asker.rounds.size());
    }

    @Test
    void entriesThatOnlyARemovedNodeHasDoNotPreventAnElection() {
        // All voters but one are removed in one change. Only the node that proposed the change has that entry, and that
        // node lost power too.
        Configuration all =
                ScriptedRaftCluster.of(5).start().host(1).runningRaft().configuration();
        Member left = all.member(2);
        Configuration newest = new Configuration(9, List.of(left), all.settings(), all.machine());
        QueryingNode asker = new QueryingNode((voter, round) -> switch (voter.intValue()) {
            case 2 -> new ScriptedQueryReply(2, false, new LogPosition(7, 1), null);
            case 3 -> new ScriptedQueryReply(3, true, new LogPosition(12, 2), newest);
            default -> new ScriptedQueryReply(voter, true);
        });
        assertTrue(asker.hasGivenUp());
        assertEquals(
                new LogPosition(7, 1),
                asker.host
                        .effectsOfType(RaftEffect.DataLossAccepted.class)
                        .get(0)
                        .best());
    }

    @Test
    void nodeKeepsQueryingWhileAVoterIsDownOrOnlyAMinorityIsRecovering() {
        QueryingNode silent =
                new QueryingNode((voter, round) -> voter == 5 ? null : new ScriptedQueryReply(voter, true));
        assertFalse(silent.hasGivenUp());
        QueryingNode few = new QueryingNode((voter, round) -> new ScriptedQueryReply(voter, voter <= 2));
        assertFalse(few.hasGivenUp());
        assertTrue(few.rounds.size() > 5, "it asked in " + few.rounds.size() + " rounds");
    }

    @Test
    void voterRecoveringInOnlyOneRoundOrRestartedBetweenRoundsDoesNotCountAsLost() {
        QueryingNode alternating =
                new QueryingNode((voter, round) -> new ScriptedQueryReply(voter, voter <= 3 && round % 2 == 0));
        assertFalse(alternating.hasGivenUp());
        QueryingNode started =
                new QueryingNode((voter, round) -> new ScriptedQueryReply(voter == 3 ? round : voter, voter <= 3));
        assertFalse(started.hasGivenUp());
    }

    @Test
    void consecutivePowerLossesDoNotCountAsASimultaneousLoss() {
        // Two of five nodes are recovering at a time, never three: the third loses power only after the second has
        // recovered.
        ScriptedRaftCluster five = ScriptedRaftCluster.of(5).start();
        ScriptedNode leader = five.elect();
        List<ScriptedNode> followers =
                five.hosts.values().stream().filter(host -> host != leader).toList();
        ScriptedNode asker = followers.get(0);
        five.drop = message -> message.to() == asker.id && !(message instanceof RecoveryQueryReply);
        asker.losePower(0);
        asker.start();
        ScriptedNode second = followers.get(1);
        second.losePower(0);
        second.start();
        // The querying node gets no sign that there is a leader.
        Predicate<RaftMessage> mute = message -> message instanceof RecoveryQueryReply reply && reply.hearsLeader();
        five.drop = five.drop.or(mute);
        five.run(3_000);
        ScriptedNode third = followers.get(2);
        third.losePower(0);
        third.start();
        five.run(3_000);
        assertEquals(List.of(), asker.effectsOfType(RaftEffect.DataLossAccepted.class));
    }

    @Test
    void soleVoterThatLostPowerContinuesAndReportsThePossibleLoss() {
        ScriptedRaftCluster one = ScriptedRaftCluster.of(1);
        one.host(1).loss = DataLossCause.POWER;
        one.start();
        one.elect();
        assertEquals(
                1, one.host(1).effectsOfType(RaftEffect.DataLossAccepted.class).size());
        assertEquals(DataLossCause.NONE, one.host(1).runningRaft().loss());
    }

    @Test
    void nodesWithCorruptLogsNeverAcceptTheLossOnTheirOwn() {
        ScriptedRaftCluster damaged = ScriptedRaftCluster.of(3);
        damaged.hosts.values().forEach(host -> host.loss = DataLossCause.CORRUPTION);
        damaged.start();
        damaged.run(20_000);
        damaged.hosts
                .values()
                .forEach(host -> assertEquals(Role.FOLLOWER, host.runningRaft().role()));
        ScriptedRaftCluster one = ScriptedRaftCluster.of(1);
        one.host(1).loss = DataLossCause.CORRUPTION;
        one.start();
        one.run(20_000);
        assertEquals(Role.FOLLOWER, one.host(1).runningRaft().role());
    }

    @Test
    void lostLogIsRestoredFromTheLeader() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = followerThatLostEntries(leader);
        victim.disk.clear();
        victim.loss = DataLossCause.CORRUPTION;
        victim.start();
        cluster.run(1_000);
        assertEquals(DataLossCause.NONE, victim.runningRaft().loss());
        assertEquals(List.of("a", "b", "c"), victim.commands());
    }

    @Test
    void recoveryQueriesGoToOldAndNewVotersOfAJointConfiguration() {
        ScriptedRaftCluster joint = new ScriptedRaftCluster();
        List<Member> members = List.of(
                ScriptedRaftCluster.member(1, VotingStatus.VOTER),
                ScriptedRaftCluster.member(2, VotingStatus.OUTGOING),
                ScriptedRaftCluster.member(3, VotingStatus.INCOMING));
        var entry = new dev.huck.raft.api.spi.LogEntry(
                1, 1, LogEntryCodec.configuration(0, new Configuration(1, members, ScriptedRaftCluster.SETTINGS)));
        for (long id = 1; id <= 3; id++) {
            joint.add(id).disk.add(entry);
        }
        joint.host(1).loss = DataLossCause.POWER;
        joint.host(2).loss = DataLossCause.POWER;
        joint.host(1).start();
        joint.host(2).start();
        joint.run(20_000);
        assertEquals(Role.FOLLOWER, joint.host(1).runningRaft().role());
        joint.host(3).start();
        joint.elect();
    }

    @Test
    void recoveringNodesVoteIfAConfigurationKnownOnlyToOthersNeedsThem() {
        // Of five nodes, 4 and 5 lost power; then 1 to 3 appended the removal of node 1, so half of the four remaining
        // voters are recovering.
        ScriptedRaftCluster five = ScriptedRaftCluster.of(5);
        List<Member> members = new ArrayList<>();
        members.add(ScriptedRaftCluster.member(1, VotingStatus.OUTGOING));
        for (long id = 2; id <= 5; id++) {
            members.add(ScriptedRaftCluster.member(id, VotingStatus.VOTER));
        }
        var leaving = new dev.huck.raft.api.spi.LogEntry(
                2, 1, LogEntryCodec.configuration(0, new Configuration(2, members, ScriptedRaftCluster.SETTINGS)));
        for (long id = 1; id <= 3; id++) {
            five.host(id).disk.add(leaving);
        }
        five.host(4).loss = DataLossCause.POWER;
        five.host(5).loss = DataLossCause.POWER;
        five.start();
        five.elect();
        five.run(2_000);
        assertEquals(DataLossCause.NONE, five.host(4).runningRaft().loss());
        assertEquals(DataLossCause.NONE, five.host(5).runningRaft().loss());
    }

    /**
     * Returns a recovering follower that is in contact with the leader but never gets its recovery target, and so stays
     * recovering.
     */
    private ScriptedNode stuckRecovering(ScriptedNode leader) {
        ScriptedNode victim = followerThatLostEntries(leader);
        victim.start();
        cluster.drop = message -> message instanceof RecoveryTarget;
        cluster.run(500);
        assertEquals(DataLossCause.POWER, victim.runningRaft().loss());
        return victim;
    }

    @Test
    void aChangeWhoseMajorityNeedsARecoveringVoterIsRefusedAndNamesIt() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = stuckRecovering(leader);
        ScriptedNode fit = other(leader, victim);
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(fit.id))));
        cluster.run(700);
        RaftEffect.MembershipChangeEnded refused =
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).get(0);
        assertEquals(RejectionReason.UNFIT_VOTERS, refused.reason());
        assertEquals(
                List.of(victim.id),
                refused.unfit().stream().map(Member::storeId).toList());
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Demote(fit.id))));
        cluster.run(700);
        assertEquals(
                RejectionReason.UNFIT_VOTERS,
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                        .get(1)
                        .reason());
        assertFalse(leader.runningRaft().configuration().isJoint());
    }

    @Test
    void membershipChangeIsAcceptedOnceTheRecoveringVoterHasCaughtUp() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = stuckRecovering(leader);
        cluster.drop = message -> false;
        cluster.run(500);
        assertEquals(DataLossCause.NONE, victim.runningRaft().loss());
        leader.step(new RaftEvent.ChangeMembers(
                1, ConfigurationChange.of(new ConfigurationChange.Remove(other(leader, victim).id))));
        cluster.run(500);
        assertNull(leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                .get(0)
                .reason());
        assertEquals(2, leader.runningRaft().configuration().members().size());
    }

    @Test
    void aRecoveringVoterItselfMayBeRemoved() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = stuckRecovering(leader);
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(victim.id))));
        cluster.run(500);
        assertNull(leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                .get(0)
                .reason());
        assertEquals(2, leader.runningRaft().configuration().members().size());
    }

    @Test
    void aPlannedChangeBeginsOnlyWhenItNeedsNoRecoveringVoter() {
        ScriptedNode leader = cluster.elect();
        ScriptedNode victim = stuckRecovering(leader);
        ScriptedNode fit = other(leader, victim);
        ScriptedNode newcomer = cluster.add(4);
        newcomer.hardState = new HardState(0, 0);
        newcomer.start();
        // Only the recovering node and the new member would remain, so a quorum needs both.
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Remove(fit.id),
                        new ConfigurationChange.Remove(leader.id),
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(4, VotingStatus.JOINING)))));
        cluster.run(3_000);
        assertEquals(
                leader.runningRaft().last().index(),
                newcomer.runningRaft().last().index());
        assertTrue(leader.runningRaft().configuration().isPlanned());
        cluster.drop = message -> false;
        cluster.run(3_000);
        assertEquals(DataLossCause.NONE, victim.runningRaft().loss());
        assertEquals(2, cluster.elect().runningRaft().configuration().members().size());
    }
}
