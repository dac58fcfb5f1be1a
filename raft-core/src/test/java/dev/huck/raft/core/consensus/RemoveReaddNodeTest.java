package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a node that is removed and added again, with its old disk or an empty one, and restarts in between
 * (redisraft#48).
 */
class RemoveReaddNodeTest {

    private static void change(ScriptedNode leader, ConfigurationChange.Step step) {
        leader.step(new RaftEvent.ChangeMembers(9, ConfigurationChange.of(step)));
    }

    private static ScriptedNode leaderBut(ScriptedRaftCluster cluster, long id) {
        ScriptedNode leader = cluster.elect();
        if (leader.id == id) {
            leader.step(new RaftEvent.TransferLeadership(0));
            cluster.run(1_000);
            leader = cluster.elect();
        }
        assertFalse(leader.id == id);
        return leader;
    }

    @Test
    void removedNodeCanRejoinWithItsOldDisk() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        for (int round = 0; round < 5; round++) {
            ScriptedNode leader = leaderBut(cluster, 3);
            change(leader, new ConfigurationChange.Remove(3));
            cluster.run(500);
            assertEquals(2, leader.runningRaft().configuration().members().size());
            cluster.propose(leader, "r" + round);
            cluster.run(200);
            ScriptedNode back = cluster.host(3);
            back.crash();
            back.start();
            cluster.run(3_000);
            assertEquals(Role.FOLLOWER, back.runningRaft().role(), "a removed node is passive after a restart too");
            change(
                    leaderBut(cluster, 3),
                    new ConfigurationChange.Add(ScriptedRaftCluster.member(3, VotingStatus.JOINING)));
            cluster.run(2_000);
            assertTrue(cluster.elect().runningRaft().configuration().isVoter(3));
            back.crash();
            back.start();
            cluster.run(2_000);
            assertTrue(back.runningRaft().configuration().isVoter(3));
            assertEquals(round + 1, back.commands().size());
        }
    }

    @Test
    void nodeThatReturnsWithAnEmptyDiskIsADifferentMember() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        ScriptedNode leader = leaderBut(cluster, 3);
        cluster.propose(leader, "a");
        cluster.run(200);
        cluster.host(3).crash();
        cluster.hosts.remove(3L);
        ScriptedNode fresh = cluster.add(33);
        fresh.hardState = new HardState(0, 0);
        fresh.start();
        Member member = new Member(33, "n3", "host:3", VotingStatus.JOINING, Member.SupportedVersions.CURRENT);
        change(leader, new ConfigurationChange.Add(member));
        assertEquals(
                RejectionReason.NAME_TAKEN,
                leader.effectsOfType(RaftEffect.MembershipChangeEnded.class)
                        .get(0)
                        .reason());
        change(leader, new ConfigurationChange.Remove(3));
        cluster.run(1_000);
        change(leader, new ConfigurationChange.Add(member));
        cluster.run(2_000);
        assertTrue(leader.runningRaft().configuration().isVoter(33));
        assertEquals(List.of("a"), fresh.commands());
        // A message from the removed store id is ignored, like one from any non-member.
        long commit = leader.runningRaft().commitIndex();
        leader.step(new RaftEvent.MessageReceived(
                new RaftMessage.VoteReply(3, leader.id, leader.runningRaft().term(), true)));
        assertEquals(commit, leader.runningRaft().commitIndex());
        assertEquals(-1, leader.runningRaft().matchIndexOf(3));
    }

    @Test
    void aNodeIsDemotedAndPromotedAcrossRestarts() {
        ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
        for (int round = 0; round < 5; round++) {
            change(leaderBut(cluster, 3), new ConfigurationChange.Demote(3));
            cluster.run(500);
            ScriptedNode host = cluster.host(3);
            host.crash();
            host.start();
            assertEquals(Role.LEARNER, host.runningRaft().role());
            cluster.run(3_000);
            assertEquals(Role.LEARNER, host.runningRaft().role(), "a learner does not campaign");
            change(leaderBut(cluster, 3), new ConfigurationChange.Promote(3));
            cluster.run(1_500);
            assertTrue(host.runningRaft().configuration().isVoter(3));
        }
    }
}
