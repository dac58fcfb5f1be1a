package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.cluster.Change;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.cluster.Member.Part;
import dev.huck.raft.core.consensus.CoreCluster.Host;
import dev.huck.raft.core.message.Message;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests that a new voter must be caught up and reachable (dissertation §4.2.1). A learner that caught up long ago is
 * promoted at once if it still keeps up, and waits as a joining member if it does not. Three other nodes vote, so a
 * missing quorum is never the reason for waiting.
 */
class CatchingUpTest {
    private final CoreCluster cluster = CoreCluster.of(3).start();
    private final Host leader = cluster.elect();
    private final Host learner = cluster.add(4);

    CatchingUpTest() {
        learner.hardState = new HardState(0, 0);
        learner.start();
        leader.step(new Event.ChangeMembers(1, Change.of(new Change.Add(CoreCluster.member(4, Part.LEARNER)))));
        cluster.run(1_000);
        assertEquals(Part.LEARNER, voting());
    }

    private Part voting() {
        return Objects.requireNonNull(leader.up().configuration().member(4)).part();
    }

    private void promote() {
        leader.step(new Event.ChangeMembers(2, Change.of(new Change.Promote(4))));
    }

    @Test
    void aLearnerThatKeepsUpVotesAtOnce() {
        promote();
        cluster.run(50);
        assertEquals(Part.VOTER, voting());
    }

    @Test
    void aLearnerThatIsSilentIsNotPromoted() {
        learner.crash();
        cluster.run(700);
        promote();
        cluster.run(50);
        assertEquals(Part.JOINING, voting());
        cluster.run(2_000);
        assertEquals(Part.JOINING, voting());
        learner.start();
        cluster.run(2_000);
        assertEquals(Part.VOTER, voting());
    }

    @Test
    void aLearnerThatHasBegunToMissMessagesIsNotPromoted() {
        cluster.drop = message -> message.to() == learner.id;
        cluster.propose(leader, "a");
        cluster.run(400); // The learner replied within the election timeout, but the entries sent since then count as lost.
        promote();
        cluster.run(50);
        assertEquals(Part.JOINING, voting());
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
            assertEquals(Part.JOINING, voting(), "the learner answers heartbeats, but has stored no new entries");
        }
    }

    @Test
    void aLearnerThatRecoversIsNotPromoted() {
        cluster.drop = message -> message instanceof Message.CatchUp;
        learner.losePower(0);
        learner.start();
        cluster.run(500);
        assertEquals(Loss.POWER, learner.up().loss());
        promote();
        cluster.run(1_000);
        assertEquals(Part.JOINING, voting());
        cluster.drop = message -> false;
        cluster.run(1_000);
        assertEquals(Part.VOTER, voting());
        assertTrue(leader.up().configuration().isVoter(4));
    }
}
