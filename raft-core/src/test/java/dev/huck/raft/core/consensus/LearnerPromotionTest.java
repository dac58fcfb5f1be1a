package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests that a new voter must be caught up and reachable (dissertation §4.2.1). A learner that caught up long ago is
 * promoted at once if it still keeps up, and waits as a joining member if it does not. Three other nodes vote, so a
 * missing quorum is never the reason for waiting.
 */
class LearnerPromotionTest {
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
    private final ScriptedNode leader = cluster.elect();
    private final ScriptedNode learner = cluster.add(4);

    LearnerPromotionTest() {
        learner.hardState = new HardState(0, 0);
        learner.start();
        leader.step(new RaftEvent.ChangeMembers(
                1,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(4, VotingStatus.LEARNER)))));
        cluster.run(1_000);
        assertEquals(VotingStatus.LEARNER, voting());
    }

    private VotingStatus voting() {
        return Objects.requireNonNull(leader.runningRaft().configuration().member(4))
                .votingStatus();
    }

    private void promote() {
        leader.step(new RaftEvent.ChangeMembers(2, ConfigurationChange.of(new ConfigurationChange.Promote(4))));
    }

    @Test
    void learnerThatKeepsUpIsPromotedAtOnce() {
        promote();
        cluster.run(50);
        assertEquals(VotingStatus.VOTER, voting());
    }

    @Test
    void joiningNodeVotesOnlyAfterItsStateMachineHasCaughtUp() {
        ScriptedNode joining = cluster.add(5);
        joining.hardState = new HardState(0, 0);
        joining.stuckMachine = true;
        joining.start();
        leader.step(new RaftEvent.ChangeMembers(
                2,
                ConfigurationChange.of(
                        new ConfigurationChange.Add(ScriptedRaftCluster.member(5, VotingStatus.JOINING)))));
        cluster.run(2_000);
        assertFalse(leader.runningRaft().configuration().isVoter(5));

        joining.stuckMachine = false;
        joining.step(new RaftEvent.Applied(joining.runningRaft().commitIndex()));
        cluster.run(300);
        assertTrue(leader.runningRaft().configuration().isVoter(5));
    }

    @Test
    void unresponsiveLearnerIsNotPromoted() {
        learner.crash();
        cluster.run(700);
        promote();
        cluster.run(50);
        assertEquals(VotingStatus.JOINING, voting());
        cluster.run(2_000);
        assertEquals(VotingStatus.JOINING, voting());
        learner.start();
        cluster.run(2_000);
        assertEquals(VotingStatus.VOTER, voting());
    }

    @Test
    void aLearnerThatHasBegunToMissMessagesIsNotPromoted() {
        cluster.drop = message -> message.to() == learner.id;
        cluster.propose(leader, "a");
        // The learner replied within the election timeout, but the entries sent since then count as lost.
        cluster.run(400);
        promote();
        cluster.run(50);
        assertEquals(VotingStatus.JOINING, voting());
    }

    @Test
    void aLearnerWhoseDiskHangsIsNotPromoted() {
        learner.slowDisk = true;
        for (int i = 0; i < 20; i++) {
            cluster.propose(leader, "a");
            cluster.run(100);
        }
        promote();
        for (int i = 0; i < 20; i++) {
            cluster.run(100);
            assertEquals(
                    VotingStatus.JOINING, voting(), "the learner answers heartbeats, but has stored no new entries");
        }
    }

    @Test
    void recoveringLearnerIsNotPromoted() {
        cluster.drop = message -> message instanceof RaftMessage.RecoveryTarget;
        learner.losePower(0);
        learner.start();
        cluster.run(500);
        assertEquals(DataLossCause.POWER, learner.runningRaft().loss());
        promote();
        cluster.run(1_000);
        assertEquals(VotingStatus.JOINING, voting());
        cluster.drop = message -> false;
        cluster.run(1_000);
        assertEquals(VotingStatus.VOTER, voting());
        assertTrue(leader.runningRaft().configuration().isVoter(4));
    }
}
