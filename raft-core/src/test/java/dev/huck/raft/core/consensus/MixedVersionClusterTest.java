package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.huck.raft.api.VersionRange;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.raft.core.testing.ScriptedRaftDriver;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests clusters whose members support different versions of the protocol and of the state machine's commands. */
class MixedVersionClusterTest {
    private static final SupportedVersions OLD = SupportedVersions.of(6, VersionRange.ONE);
    private static final SupportedVersions NEW = SupportedVersions.of(0, new VersionRange(1, 2));

    /** Reports a member's supported versions to the current leader. */
    private static void reportVersions(ScriptedRaftCluster cluster, long id, SupportedVersions versions) {
        cluster.elect()
                .step(new RaftEvent.ChangeMembers(
                        9, ConfigurationChange.of(new ConfigurationChange.Update(id, "host:" + id, versions))));
        cluster.run(500);
    }

    @Test
    void followerReportsItsAppliedIndex() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = cluster.elect();
        cluster.propose(leader, "a");
        cluster.run(500);
        long follower = leader.id == 1 ? 2 : 1;
        RaftMessage.Applied applied = leader.runningRaft().appliedOf(follower);
        assertNotNull(applied);
        assertEquals(leader.runningRaft().appliedIndex(), applied.index());
    }

    @Test
    void stateMachineVersionIsRaisedOnceAllMembersSupportItAndNeverLowered() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        reportVersions(cluster, 1, NEW);
        reportVersions(cluster, 2, NEW);
        assertEquals(1, cluster.elect().runningRaft().configuration().machine());
        reportVersions(cluster, 3, NEW);
        assertEquals(2, cluster.elect().runningRaft().configuration().machine());
        reportVersions(cluster, 3, OLD);
        assertEquals(2, cluster.elect().runningRaft().configuration().machine());
        cluster.hosts
                .values()
                .forEach(host ->
                        assertEquals(2, host.runningRaft().configuration().machine()));
    }

    @Test
    void newMemberThatDoesNotSupportTheVersionsInUseIsRefused() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1).start();
        ScriptedNode leader = cluster.host(1);
        leader.step(new RaftEvent.ChangeMembers(
                1, ConfigurationChange.of(new ConfigurationChange.Update(1, "host:1", NEW))));
        cluster.run(100);
        assertEquals(2, leader.runningRaft().configuration().machine(), "a sole voter raises it too");
        Member old = new Member(2, "n2", "host:2", VotingStatus.JOINING, OLD);
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Add(old))));
        Member future = new Member(
                3,
                "n3",
                "host:3",
                VotingStatus.JOINING,
                new SupportedVersions(SupportedVersions.NEWEST_PROTOCOL + 1, 9, 1, 2));
        leader.step(new RaftEvent.ChangeMembers(3, ConfigurationChange.of(new ConfigurationChange.Add(future))));
        List<RaftEffect.MembershipChangeEnded> ended = leader.effectsOfType(RaftEffect.MembershipChangeEnded.class);
        assertEquals(RejectionReason.INCOMPATIBLE, ended.get(1).reason());
        assertEquals(RejectionReason.INCOMPATIBLE, ended.get(2).reason());
    }

    /** A released leader records all versions that a new member supports, also if that member is to hold the one in use. */
    @Test
    void leaderRaisesTheVersionNoFurtherThanItOffersWhateverItsEntrySays() {
        ScriptedRaftDriver driver = new ScriptedRaftDriver();
        Raft leader = driver.leader(Member.VotingStatus.VOTER);
        driver.run(leader, 200);
        leader.machineMax(2);
        driver.step(
                leader,
                new RaftEvent.ChangeMembers(
                        1,
                        ConfigurationChange.of(new ConfigurationChange.Update(
                                1, "host:1", new Member.SupportedVersions(1, 6, 1, 3)))));
        driver.run(leader, 1_000);
        assertEquals(2, leader.configuration().machine());
        leader.machineMax(3);
        driver.run(leader, 1_000);
        assertEquals(3, leader.configuration().machine());
    }
}
