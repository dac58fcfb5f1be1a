package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests membership changes (Raft §6; dissertation §4). */
class MembershipChangerTest {

    @Test
    void newMemberReplicatesTheLogAndThenBecomesAVoter() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1).start();
        ScriptedNode leader = cluster.host(1);
        cluster.propose(leader, "a");
        ScriptedNode newcomer = cluster.add(2);
        newcomer.hardState = new HardState(0, 0);
        newcomer.start();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(2, VotingStatus.JOINING)))));
        cluster.run(1000);
        assertEquals(List.of("a"), newcomer.commands());
        assertTrue(leader.runningRaft().configuration().isVoter(2));
        assertFalse(leader.runningRaft().configuration().isJoint());
        assertEquals(
                1, leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).size());
        assertNull(leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                .get(0)
                .reason());
    }

    @Test
    void aLearnerCountsInNoQuorum() {
        Configuration configuration = new Configuration(
                1,
                List.of(
                        ScriptedRaftCluster.member(1, VotingStatus.VOTER),
                        ScriptedRaftCluster.member(2, VotingStatus.LEARNER),
                        ScriptedRaftCluster.member(3, VotingStatus.JOINING)),
                ScriptedRaftCluster.SETTINGS);
        assertTrue(configuration.isQuorum(id -> id == 1));
        assertFalse(configuration.isQuorum(id -> id != 1));
        assertEquals(5, configuration.quorumValue(id -> id == 1 ? 5 : 100));
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() {
        Configuration joint = new Configuration(
                1,
                List.of(
                        ScriptedRaftCluster.member(1, VotingStatus.VOTER),
                        ScriptedRaftCluster.member(2, VotingStatus.OUTGOING),
                        ScriptedRaftCluster.member(3, VotingStatus.OUTGOING),
                        ScriptedRaftCluster.member(4, VotingStatus.INCOMING),
                        ScriptedRaftCluster.member(5, VotingStatus.INCOMING)),
                ScriptedRaftCluster.SETTINGS);
        assertTrue(joint.isJoint());
        assertFalse(joint.isQuorum(id -> id == 1 || id == 4 || id == 5));
        assertFalse(joint.isQuorum(id -> id == 1 || id == 2 || id == 3));
        assertTrue(joint.isQuorum(id -> id == 1 || id == 2 || id == 4));
        assertEquals(2, joint.quorumValue(id -> id));
    }

    @Test
    void removedLeaderLeadsUntilItsRemovalIsCommittedAndThenStepsDown() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(leader.id))));
        cluster.run(100);
        assertEquals(
                1, leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).size());
        assertFalse(leader.runningRaft().role() == Role.LEADER);
        leader.crash();
        ScriptedNode next = cluster.elect();
        assertNull(next.runningRaft().configuration().member(leader.id));
        cluster.propose(next, "b");
        cluster.run(200);
        assertEquals(List.of("b"), next.commands());
    }

    @Test
    void newLeaderCompletesAnInheritedJointConfiguration() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(5).start();
        ScriptedNode leader = cluster.elect();
        long removed = leader.id == 3 ? 2 : 3;
        cluster.proposeChange(leader, ConfigurationChange.of(new ConfigurationChange.Remove(removed)));
        // The joint configuration reaches the other nodes, but their acknowledgements are lost.
        cluster.drop = message -> message instanceof RaftMessage.AppendReply;
        cluster.deliverAll();
        leader.crash();
        cluster.drop = message -> false;
        ScriptedNode next = cluster.elect();
        cluster.run(1000);
        assertFalse(next.runningRaft().configuration().isJoint());
        assertNull(next.runningRaft().configuration().member(removed));
    }

    @Test
    void removedMemberMayRejoinWhileTheSameChangeWaitsForANewMember() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        Member learner = ScriptedRaftCluster.member(8, VotingStatus.LEARNER);
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Add(learner))));
        cluster.run(100);
        ScriptedNode newcomer = cluster.add(9);
        newcomer.hardState = new HardState(0, 0);
        leader.step(new RaftEvent.ChangeMembers(
                2,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(9, VotingStatus.JOINING)),
                        new ConfigurationChange.Remove(learner.storeId()))));
        cluster.run(100);
        leader.step(new RaftEvent.ChangeMembers(3, ConfigurationChange.of(new ConfigurationChange.Add(learner))));
        cluster.run(100);
        assertEquals(
                List.of(1L, 3L),
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).stream()
                        .map(RaftEffect.MembershipChangeEnded::request)
                        .toList());
        newcomer.start();
        cluster.run(1000);
        RaftEffect.MembershipChangeEnded last =
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).get(2);
        assertEquals(2, last.request());
        assertNull(last.reason());
    }

    @Test
    void aSecondChangeIsRefusedWhileOneIsUnderWay() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long a = leader.id == 1 ? 2 : 1;
        long b = leader.id == 3 ? 2 : 3;
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(a))));
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Remove(b))));
        RaftEffect.MembershipChangeEnded second =
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).get(0);
        assertEquals(2, second.request());
        assertEquals(RejectionReason.CHANGE_IN_PROGRESS, second.reason());
    }

    @Test
    void secondChangeIsRefusedUntilAChangeOfLearnersIsCommitted() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.drop = message -> message instanceof RaftMessage.Append append
                && !append.entries().isEmpty();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(9, VotingStatus.LEARNER)))));
        leader.step(new RaftEvent.ChangeMembers(
                2, ConfigurationChange.of(new ConfigurationChange.Remove(leader.id == 3 ? 2 : 3))));
        cluster.run(300);
        assertEquals(
                2,
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                        .get(0)
                        .request());
        assertEquals(
                RejectionReason.CHANGE_IN_PROGRESS,
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                        .get(0)
                        .reason());
        assertFalse(leader.runningRaft().configuration().isJoint());
    }

    @Test
    void theLastVoterCanNotBeRemoved() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1).start();
        cluster.host(1).step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(1))));
        assertEquals(
                RejectionReason.LAST_VOTER,
                cluster.host(1)
                        .effectsOfType(RaftEffect.MembershipChangeEnded.class)
                        .get(0)
                        .reason());
    }

    @Test
    void aConfigurationThatIsTruncatedIsRolledBack() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.cutOff.add(leader.id);
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(9, VotingStatus.JOINING)))));
        assertTrue(leader.runningRaft().configuration().member(9) != null);
        cluster.elect();
        cluster.cutOff.clear();
        cluster.run(2000);
        assertNull(leader.runningRaft().configuration().member(9));
    }

    @Test
    void removedMemberLearnsOfItsRemoval() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long removed = leader.id == 3 ? 2 : 3;
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(removed))));
        cluster.run(500);
        assertNull(cluster.host(removed).runningRaft().configuration().member(removed));
        cluster.run(5000);
        assertEquals(Role.FOLLOWER, cluster.host(removed).runningRaft().role());
    }

    private static ScriptedNode newcomer(ScriptedRaftCluster cluster, long id) {
        ScriptedNode host = cluster.add(id);
        host.hardState = new HardState(0, 0);
        host.start();
        return host;
    }

    private static ConfigurationChange.Step add(long id) {
        return new ConfigurationChange.Add(ScriptedRaftCluster.member(id, VotingStatus.JOINING));
    }

    private static List<Configuration> configurations(ScriptedNode host) {
        return host.effectsOfType(RaftEffect.ConfigurationChanged.class).stream()
                .map(RaftEffect.ConfigurationChanged::configuration)
                .toList();
    }

    @Test
    void leaderAndAnotherVoterAreReplacedInOneChange() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long other = leader.id == 1 ? 2 : 1;
        newcomer(cluster, 4);
        newcomer(cluster, 5);
        leader.recordedEffects.clear();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Remove(leader.id),
                        new ConfigurationChange.Remove(other),
                        add(4),
                        add(5))));
        cluster.run(2000);
        List<Configuration> seen = configurations(leader);
        assertEquals(3, seen.size(), "planned, joint, new: " + seen);
        assertTrue(seen.get(0).isPlanned() && seen.get(1).isJoint());
        assertNull(leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                .get(0)
                .reason());
        assertFalse(leader.runningRaft().role() == Role.LEADER);
        ScriptedNode next = cluster.elect();
        assertEquals(
                List.of(6L - leader.id - other, 4L, 5L),
                next.runningRaft().configuration().members().stream()
                        .map(Member::storeId)
                        .toList());
        cluster.propose(next, "b");
        cluster.run(200);
        assertEquals(List.of("b"), next.commands());
    }

    @Test
    void replacementWaitsForTheSlowestNewMemberBeforeAnyNewMemberVotes() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long leaves = leader.id == 1 ? 2 : 1;
        newcomer(cluster, 4);
        leader.step(new RaftEvent.ChangeMembers(
                1, ConfigurationChange.of(new ConfigurationChange.Remove(leaves), add(4), add(5))));
        cluster.run(3000);
        Configuration waiting = leader.runningRaft().configuration();
        assertEquals(VotingStatus.AWAITED, waiting.member(4).votingStatus());
        assertEquals(VotingStatus.LEAVING, waiting.member(leaves).votingStatus());
        assertTrue(leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).isEmpty());
        newcomer(cluster, 5);
        cluster.run(3000);
        assertNull(leader.runningRaft().configuration().member(leaves));
        assertTrue(leader.runningRaft().configuration().isVoter(4)
                && leader.runningRaft().configuration().isVoter(5));
        assertNull(leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                .get(0)
                .reason());
    }

    @Test
    void newLeaderCarriesOutAnInheritedPlannedChange() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long leaves = leader.id == 1 ? 2 : 1;
        leader.step(
                new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(leaves), add(4))));
        cluster.run(200);
        leader.crash();
        ScriptedNode next = cluster.elect();
        newcomer(cluster, 4);
        cluster.run(3000);
        next = cluster.elect();
        assertNull(next.runningRaft().configuration().member(leaves));
        assertTrue(next.runningRaft().configuration().isVoter(4));
        assertFalse(next.runningRaft().configuration().isPlanned());
    }

    @Test
    void requesterOfAnAbandonedChangeIsNotified() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long leaves = leader.id == 1 ? 2 : 1;
        leader.step(
                new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(leaves), add(4))));
        cluster.run(100);
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Remove(4))));
        cluster.run(100);
        List<RaftEffect.MembershipChangeEnded> ended = leader.effectsOfType(RaftEffect.MembershipChangeEnded.class);
        assertEquals(RejectionReason.SUPERSEDED, ended.get(0).reason());
        assertNull(ended.get(1).reason());
        assertEquals(
                VotingStatus.VOTER,
                leader.runningRaft().configuration().member(leaves).votingStatus());
    }

    @Test
    void learnerIsPromotedOnlyOnRequest() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1).start();
        ScriptedNode leader = cluster.host(1);
        ScriptedNode learner = newcomer(cluster, 2);
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(2, VotingStatus.LEARNER)))));
        cluster.run(3000);
        assertEquals(Role.LEARNER, learner.runningRaft().role());
        assertFalse(leader.runningRaft().configuration().isVoter(2));
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Promote(2))));
        cluster.run(1000);
        assertTrue(leader.runningRaft().configuration().isVoter(2));
        assertEquals(
                2, leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).size());
    }

    @Test
    void demotedLeaderLeadsUntilItsDemotionIsCommittedAndThenBecomesALearner() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Demote(leader.id))));
        assertEquals(Role.LEADER, leader.runningRaft().role());
        cluster.run(100);
        assertNull(leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                .get(0)
                .reason());
        ScriptedNode next = cluster.elect();
        assertTrue(next != leader);
        assertEquals(Role.LEARNER, leader.runningRaft().role());
        cluster.propose(next, "b");
        cluster.run(5000);
        assertEquals(List.of("b"), leader.commands());
        assertEquals(Role.LEARNER, leader.runningRaft().role());
    }

    @Test
    void changeBasedOnAnOutdatedConfigurationIsRefused() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long basis = leader.runningRaft().configuration().index();
        long a = leader.id == 1 ? 2 : 1;
        leader.step(new RaftEvent.ChangeMembers(
                1, new ConfigurationChange(basis, List.of(new ConfigurationChange.Demote(a)))));
        cluster.run(500);
        leader.step(new RaftEvent.ChangeMembers(
                2, new ConfigurationChange(basis, List.of(new ConfigurationChange.Promote(a)))));
        RaftEffect.MembershipChangeEnded second =
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class).get(1);
        assertEquals(RejectionReason.CONFIGURATION_CHANGED, second.reason());
    }

    @Test
    void newLeaderRefusesMembershipChangesBeforeItsFirstEntryIsCommitted() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        cluster.elect().crash();
        cluster.drop = message -> message instanceof RaftMessage.AppendReply;
        ScriptedNode next = cluster.elect();
        long other = next.id == 1 ? 2 : 1;
        next.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(other))));
        assertEquals(
                RejectionReason.CHANGE_IN_PROGRESS,
                next.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                        .get(0)
                        .reason());
    }

    @Test
    void newMemberThatKeepsFallingBehindIsNotPromoted() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1).start();
        ScriptedNode leader = cluster.host(1);
        newcomer(cluster, 2);
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(add(2))));
        for (int round = 0; round < 10; round++) {
            cluster.cutOff.add(2L);
            for (int i = 0; i < 8; i++) {
                cluster.propose(leader, "a");
                cluster.run(200);
            }
            cluster.cutOff.clear();
            // Allow one exchange of messages, which is too little for the entries appended meanwhile.
            cluster.drop = message -> message instanceof RaftMessage.Append append
                    && !append.entries().isEmpty()
                    && append.entries().get(append.entries().size() - 1).index()
                            > leader.runningRaft().commitIndex() - 4;
            cluster.run(200);
            cluster.drop = message -> false;
            assertEquals(
                    VotingStatus.JOINING,
                    leader.runningRaft().configuration().member(2).votingStatus(),
                    "in round " + round);
        }
        cluster.run(30_000); // After so many lost messages, the leader's reply timeout for this peer is long.
        assertTrue(leader.runningRaft().configuration().isVoter(2));
    }

    @Test
    void demotedNodeThatAloneHasTheFinalConfigurationMayLeadOnceMore() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        List<Long> others =
                cluster.hosts.keySet().stream().filter(id -> id != leader.id).toList();
        newcomer(cluster, 4);
        newcomer(cluster, 5);
        // The joint configuration is committed; the final configuration reaches only one node, and that node is being
        // demoted.
        long only = others.get(0);
        cluster.drop = message -> message instanceof RaftMessage.Append append
                && message.to() != only
                && append.entries().stream()
                        .anyMatch(e -> LogEntryCodec.type(e.payload()) == LogEntryCodec.CONFIGURATION
                                && LogEntryCodec.configuration(e.index(), e.payload())
                                        .isVoter(4)
                                && !LogEntryCodec.configuration(e.index(), e.payload())
                                        .isJoint());
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Remove(leader.id),
                        new ConfigurationChange.Demote(only),
                        add(4),
                        add(5))));
        cluster.run(500);
        assertFalse(cluster.host(only).runningRaft().configuration().isVoter(only));
        assertTrue(cluster.host(4).runningRaft().configuration().isJoint());
        leader.crash();
        cluster.drop = message -> false;
        leader.start();
        cluster.run(5_000);
        ScriptedNode next = cluster.elect();
        assertFalse(next.runningRaft().configuration().isJoint());
        assertTrue(next.runningRaft().configuration().isVoter(next.id));
    }

    @Test
    void removedNodeThatMissedItsRemovalDoesNotDisruptTheLeader() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        long removed = leader.id == 3 ? 2 : 3;
        cluster.cutOff.add(removed);
        leader.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(new ConfigurationChange.Remove(removed))));
        cluster.run(1000);
        cluster.cutOff.clear();
        long term = leader.runningRaft().term();
        cluster.run(10_000);
        assertTrue(
                cluster.host(removed).runningRaft().configuration().isVoter(removed),
                "the node does not know of its removal");
        assertEquals(Role.LEADER, leader.runningRaft().role());
        assertEquals(term, leader.runningRaft().term());
    }
}
