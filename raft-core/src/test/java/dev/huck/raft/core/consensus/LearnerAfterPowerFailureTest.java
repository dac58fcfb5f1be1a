package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The only voter has lost entries in a power failure, and a learner has applied those entries. */
class LearnerAfterPowerFailureTest {
    private static final int LOST_ENTRIES = 2000;

    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(1).start();
    private final ScriptedNode voter = cluster.elect();
    private final ScriptedNode learner = cluster.add(2);
    private final long firstLostIndex;

    LearnerAfterPowerFailureTest() {
        learner.hardState = new HardState(0, 0);
        learner.start();
        change(new ConfigurationChange.Add(ScriptedRaftCluster.member(learner.id, VotingStatus.LEARNER)));
        cluster.run(300);
        firstLostIndex = voter.runningRaft().last().index() + 1;
        for (int i = 0; i < LOST_ENTRIES; i++) {
            cluster.propose(voter, "lost");
            cluster.deliverAll();
        }
        cluster.run(300);
        voter.losePower(LOST_ENTRIES);
    }

    private void change(ConfigurationChange.Step step) {
        voter.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(step)));
    }

    /** The learner stops when the entries arrive, so as a voter it would leave the cluster without a quorum. */
    @Test
    void learnerIsNotPromotedWhileHeartbeatsOvertakeTheConflictingEntries() {
        cluster.drop = message -> message instanceof RaftMessage.Append append
                && !append.entries().isEmpty();
        voter.start();
        cluster.elect();
        change(new ConfigurationChange.Promote(learner.id));
        cluster.run(300);
        assertFalse(voter.runningRaft().configuration().isVoter(learner.id));

        learner.crash();
        cluster.propose(voter, "later");
        cluster.run(300);
        assertEquals(List.of("later"), voter.commands());
    }

    private void compactLostEntries() {
        LogPosition last = learner.runningRaft().last();
        learner.step(new RaftEvent.SnapshotSaved(new LogPosition(last.index() - 1, last.term())));
        learner.step(new RaftEvent.SnapshotSaved(last));
        assertTrue(learner.runningRaft().base().index() > firstLostIndex);
    }

    @Test
    void learnerStopsIfAHeartbeatConflictsWithItsCompactedEntries() {
        compactLostEntries();
        long term = learner.runningRaft().term() + 1;
        RaftMessage heartbeat = new RaftMessage.Append(
                voter.id, learner.id, term, 1, 1, new LogPosition(firstLostIndex, term), List.of(), 0, null);
        assertThrows(Raft.CommittedEntriesLost.class, () -> learner.step(new RaftEvent.MessageReceived(heartbeat)));
    }

    @Test
    void learnerStopsIfItHasCompactedTheLostEntries() {
        compactLostEntries();
        voter.start();
        assertEquals(firstLostIndex, assertThrows(Raft.CommittedEntriesLost.class, cluster::elect).from);
    }

    @Test
    void learnerStopsIfTheConflictingEntriesArriveAsASnapshot() {
        long term = learner.runningRaft().term() + 1;
        RaftMessage snapshot = new RaftMessage.InstallSnapshot(
                voter.id, learner.id, term, voter.id, 1, 1, new LogPosition(firstLostIndex, term), 1, 0, new byte[1]);
        assertThrows(Raft.CommittedEntriesLost.class, () -> learner.step(new RaftEvent.MessageReceived(snapshot)));
    }
}
