package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.SETTINGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.ChunkUnavailable;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import dev.huck.runtime.message.RaftMessage.PreVote;
import dev.huck.runtime.message.RaftMessage.ServeChunk;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a follower answers entries and snapshot chunks, and when it gives up on its leader. */
class FollowerTest extends SingleNodeTestBase {
    private static final LogPosition SNAPSHOT = at(5, 1);

    private void chunk(long term, LogPosition position) {
        receive(new InstallSnapshot(2, 1, term, 2, 7, 8, position, 6, 0, new byte[3]));
    }

    private int chunksStored() {
        return node.effectsOfType(RaftEffect.StoreSnapshotChunk.class).size();
    }

    @Test
    void pausePostponesTheElectionByOneHeartbeatOnceUntilTheLeaderIsHeard() {
        node.start();
        for (int pause = 0; pause < 2; pause++) {
            cluster.now += ELECTION_MAX;
            long postponed = cluster.now + SETTINGS.heartbeatNanos();
            node.step(new RaftEvent.ProcessPaused());
            cluster.now++;
            node.step(new RaftEvent.ProcessPaused());
            assertEquals(postponed, raft().deadline());
            append(1, at(1, 1), 0);
        }
    }

    @Test
    void learnerForgetsASilentLeaderAndWaitsAnotherTimeout() {
        configure(configuration(1, VotingStatus.LEARNER, VotingStatus.VOTER));
        node.start();
        append(1, at(1, 1), 0);
        tickAfter(ELECTION_MAX);
        assertEquals(0, raft().leader());
        assertTrue(raft().deadline() >= cluster.now + ELECTION_MIN);
    }

    @Test
    void streamInWhichTheLogsDidNotMatchIsAcknowledgedOnlyAfterTheyDo() {
        node.start();
        node.slowDisk = true;
        append(1, at(1, 1), 0, entry(2, 1));
        append(1, at(3, 1), 0);
        node.write();
        assertFalse(only(sent(AppendReply.class)).accepted());
        append(1, at(2, 1), 0);
        assertEquals(2, only(sent(AppendReply.class)).match());
    }

    @Test
    void entriesThatTheSnapshotCoversAreSkipped() {
        store(1, 1);
        compact(3);
        node.start();
        append(1, at(1, 1), 0, entry(2, 1), entry(3, 1), entry(4, 1));
        assertEquals(at(4, 1), raft().last());
        assertEquals(4, only(sent(AppendReply.class)).match());
    }

    @Test
    void otherEntryAtTheSnapshotsLastIndexDoesNotMatch() {
        store(1, 1);
        compact(3);
        node.start();
        append(2, at(3, 2), 0);
        assertFalse(only(sent(AppendReply.class)).accepted());
    }

    @Test
    void leaderWithALaterTermAtACompactedIndexProvesThatCommittedEntriesAreLost() {
        store(1, 1);
        compact(3);
        node.start();
        assertEquals(2, assertThrows(Raft.CommittedEntriesLost.class, () -> append(2, at(2, 2), 0)).from);
        node.start();
        assertEquals(2, assertThrows(Raft.CommittedEntriesLost.class, () -> append(2, at(1, 1), 0, entry(2, 2))).from);
        node.start();
        assertEquals(3, assertThrows(Raft.CommittedEntriesLost.class, () -> chunk(2, at(3, 2))).from);
    }

    @Test
    void leaderWithAnEarlierTermAtTheSnapshotsLastIndexProvesThatCommittedEntriesAreLost() {
        store(1, 2);
        compact(3);
        node.start();
        assertEquals(
                3,
                assertThrows(Raft.CommittedEntriesLost.class, () -> append(3, at(2, 1), 0, entry(3, 1), entry(4, 3)))
                        .from);
    }

    @Test
    void snapshotOfCommittedEntriesIsConfirmedWithoutBeingStored() {
        store(1, 1);
        node.start();
        append(1, at(3, 1), 3);
        chunk(1, at(3, 1));
        assertEquals(List.of(new SnapshotReply(1, 2, 1, 7, 8, at(3, 1), 0, true, 3, 0)), sent(SnapshotReply.class));
        assertEquals(0, chunksStored());
    }

    @Test
    void chunksAreStoredOneAtATimeAndOnlyInADurableTerm() {
        node.start();
        chunk(2, SNAPSHOT);
        assertEquals(0, chunksStored());
        chunk(2, SNAPSHOT);
        chunk(2, SNAPSHOT);
        assertEquals(1, chunksStored());
        node.step(new RaftEvent.SnapshotChunkStored(SNAPSHOT, 3, null, 0));
        assertEquals(List.of(new SnapshotReply(1, 2, 2, 7, 8, SNAPSHOT, 3, false, 0, 0)), sent(SnapshotReply.class));
        chunk(2, SNAPSHOT);
        assertEquals(2, chunksStored());
    }

    @Test
    void chunkPostponesTheElection() {
        node.start();
        cluster.now += ELECTION_MAX;
        chunk(1, SNAPSHOT);
        assertTrue(raft().deadline() >= cluster.now + ELECTION_MIN);
    }

    @Test
    void transferEndsEarlyIfTheSnapshotsEntriesAreCommittedWhileAChunkIsStored() {
        store(1, 1, 1, 1);
        node.start();
        chunk(1, SNAPSHOT);
        append(1, SNAPSHOT, 5);
        node.step(new RaftEvent.SnapshotChunkStored(SNAPSHOT, 3, null, 0));
        assertTrue(only(sent(SnapshotReply.class)).done());
    }

    @Test
    void onlyACompleteSnapshotCountsAsMatchingTheLeadersLog() {
        store(1, 1, 1, 1);
        node.start();
        chunk(1, SNAPSHOT);
        node.step(new RaftEvent.SnapshotChunkStored(SNAPSHOT, 3, null, 0));
        append(1, LogPosition.START, 0);
        assertEquals(0, only(sent(AppendReply.class)).match());
        node.step(new RaftEvent.SnapshotChunkStored(SNAPSHOT, 6, raft().configuration(), 0));
        append(1, LogPosition.START, 0);
        assertEquals(5, only(sent(AppendReply.class)).match());
    }

    @Test
    void leaderOfAnEarlierTermIsToldTheCurrentTerm() {
        store(2);
        node.start();
        append(1, at(1, 1), 0);
        chunk(1, SNAPSHOT);
        assertEquals(
                List.of(
                        new AppendReply(1, 2, 2, 1, 1, false, 0, 0, at(2, 2), 0),
                        new AppendReply(1, 2, 2, 7, 8, false, 0, 0, at(2, 2), 0)),
                sent(AppendReply.class));
        assertEquals(0, raft().leader());
    }

    @Test
    void snapshotThatEndsWhereTheLeadersLogBeginsIsSentToAnotherNode() {
        node.start();
        receive(new ServeChunk(2, 1, 1, 3, 7, 8, LogPosition.START, 0, SNAPSHOT.index()));
        node.step(new RaftEvent.SnapshotChunkRead(3, 7, SNAPSHOT, 3, 0, new byte[3]));
        assertEquals(3, only(sent(InstallSnapshot.class)).to());
    }

    @Test
    void chunkForAnotherNodeIsDroppedIfItIsReadAfterAnElectionHasBegun() {
        node.start();
        receive(new ServeChunk(2, 1, 1, 3, 7, 8, LogPosition.START, 0, SNAPSHOT.index()));
        tickAfter(ELECTION_MAX);
        assertEquals(2, sent(PreVote.class).size());
        node.step(new RaftEvent.SnapshotChunkRead(3, 7, SNAPSHOT, 3, 0, new byte[3]));
        assertEquals(List.of(), List.copyOf(cluster.network));
    }

    @Test
    void refusalOfAChunkThatReachesAFormerLeaderIsIgnored() {
        node.start();
        receive(new ChunkUnavailable(2, 1, 1, 3, 7, false));
        assertEquals(List.of(), List.copyOf(cluster.network));
    }
}
