package dev.huck.raft.core.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.message.RaftMessage;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a peer that was away so long that it needs a snapshot, while the other nodes keep writing and taking snapshots.
 */
class SnapshotCatchUpTest {
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3);
    private ScriptedNode leader;
    private ScriptedNode behind;
    /** The snapshot that the lagging peer is sent. */
    private LogPosition sent;

    @BeforeEach
    void leaveOneBehind() {
        // A snapshot every 30 entries, as saveSnapshot takes them.
        cluster.limits = cluster.limits.with(1 << 20, 30 * 4000, 0);
        cluster.start();
        leader = cluster.elect();
        behind = cluster.host(leader.id == 1 ? 2 : 1);
        cluster.cutOff.add(behind.id);
        cluster.run(2000); // Run until the leader counts the node as unresponsive.
        saveSnapshot();
        sent = saveSnapshot();
        assertTrue(leader.runningRaft().base().index() > 1);
    }

    private LogPosition saveSnapshot() {
        for (int i = 0; i < 30; i++) {
            cluster.proposeBytes(leader, 4000);
            cluster.deliverAll();
        }
        leader.snapshot = leader.runningRaft().last();
        leader.step(new RaftEvent.SnapshotSaved(leader.snapshot));
        return leader.snapshot;
    }

    private List<RaftEffect.ReadSnapshotChunk> reads() {
        return leader.effectsOfType(RaftEffect.ReadSnapshotChunk.class);
    }

    /** Reconnects the lagging peer and sends it the first chunk of the snapshot. */
    private void beginTransfer() {
        cluster.cutOff.clear();
        cluster.run(2000);
        chunk(3);
    }

    /** Gives the leader a chunk of {@link #sent}, at the offset that it requested last. */
    private void chunk(long total) {
        RaftEffect.ReadSnapshotChunk read = reads().get(reads().size() - 1);
        leader.step(new RaftEvent.SnapshotChunkRead(
                read.peer(), read.stream(), sent, total, read.offset(), new byte[] {1, 2, 3}));
        cluster.deliverAll();
    }

    private void endTransfer() {
        behind.step(
                new RaftEvent.SnapshotChunkStored(sent, 3, leader.runningRaft().configuration(), cluster.now));
    }

    @Test
    void leaderKeepsTheEntriesAfterASnapshotThatIsBeingSent() {
        beginTransfer();
        saveSnapshot();
        saveSnapshot();
        assertTrue(
                leader.runningRaft().base().index() <= sent.index(),
                "compacted through " + leader.runningRaft().base());
        endTransfer();
        cluster.run(1000);
        assertEquals(leader.runningRaft().last(), behind.runningRaft().last(), "caught up without another snapshot");
        cluster.run(2000);
        saveSnapshot();
        assertTrue(leader.runningRaft().base().index() > sent.index(), "kept for ever");
    }

    @Test
    void leaderKeepsTheEntriesThatAPeerNeedsAfterInstallingASnapshot() {
        beginTransfer();
        saveSnapshot();
        saveSnapshot();
        // From here on entries reach the peer slowly, and the leader takes its next snapshot before the peer has caught
        // up.
        cluster.drop = message -> message instanceof RaftMessage.Append append
                && append.to() == behind.id
                && append.previous().index() > sent.index() + 5;
        endTransfer();
        cluster.run(500);
        assertTrue(behind.runningRaft().last().index()
                < leader.runningRaft().last().index());
        int transfers = reads().size();
        saveSnapshot();
        assertTrue(
                leader.runningRaft().base().index()
                        <= behind.runningRaft().last().index(),
                leader.runningRaft().base() + " does not meet "
                        + behind.runningRaft().last());
        cluster.drop = message -> false;
        cluster.run(20_000);
        assertEquals(leader.runningRaft().last(), behind.runningRaft().last());
        assertEquals(transfers, reads().size(), "another snapshot was sent");
    }

    @Test
    void peerThatRespondsButStoresNothingDoesNotBlockCompactionForever() {
        beginTransfer();
        int answers = reads().size();
        for (int i = 0; i < 520; i++) {
            cluster.run(250); // The peer responds before the leader would restart the transfer.
            behind.step(new RaftEvent.SnapshotChunkStored(
                    sent,
                    i % 2 == 0 ? 3 : 0,
                    null,
                    0)); // the peer's disk is full now and then, so the transfer starts over
            cluster.deliverAll();
            chunk(1000);
        }
        assertTrue(reads().size() > answers + 400, "its answers were not heard");
        saveSnapshot();
        saveSnapshot();
        assertTrue(
                leader.runningRaft().base().index() > sent.index(),
                "held at " + leader.runningRaft().base());
    }

    @Test
    void requestedCompactionKeepsTheFallbackOnlyIfAsked() {
        LogPosition newest = saveSnapshot();
        leader.step(new RaftEvent.CompactionRequested(true));
        assertEquals(sent, leader.runningRaft().base());
        leader.step(new RaftEvent.CompactionRequested(false));
        assertEquals(newest, leader.runningRaft().base());
    }

    @Test
    void requestedCompactionKeepsTheEntriesThatAPeerIsFetching() {
        beginTransfer();
        saveSnapshot();
        leader.step(new RaftEvent.CompactionRequested(false));
        assertTrue(
                leader.runningRaft().base().index() <= sent.index(),
                "compacted through " + leader.runningRaft().base());
    }

    @Test
    void slowPeerHoldsBackOnlyALimitedAmountOfLog() {
        beginTransfer();
        for (int i = 1; i <= 12; i++) {
            saveSnapshot();
            behind.step(new RaftEvent.SnapshotChunkStored(sent, 3L * i, null, 0));
            cluster.deliverAll();
            chunk(1000);
        }
        assertTrue(
                leader.runningRaft().base().index() > sent.index(),
                "held at " + leader.runningRaft().base());
    }

    /** With a state on disk, the interval is long only while a snapshot with data is being sent. */
    @Test
    void shorterSnapshotIntervalDoesNotDropTheLogOfAPeerThatIsCatchingUp() {
        beginTransfer();
        leader.step(new RaftEvent.SnapshotIntervalChanged(1000));
        saveSnapshot();
        saveSnapshot();
        assertTrue(
                leader.runningRaft().base().index() <= sent.index(),
                "compacted through " + leader.runningRaft().base());
    }

    @Test
    void leaderStopsReadingSnapshotChunksForAnUnresponsivePeer() {
        for (int seconds = 0; seconds < 60; seconds++) {
            int before = reads().size();
            cluster.run(1000);
            if (reads().size() > before) {
                chunk(3);
            }
        }
        assertTrue(reads().size() <= 3, reads().size() + " chunks read for an unresponsive peer");
        LogPosition newest = saveSnapshot();
        cluster.cutOff.clear();
        cluster.run(2000);
        RaftEffect.ReadSnapshotChunk read = reads().get(reads().size() - 1);
        assertEquals(LogPosition.START, read.position(), "the newest is asked for, which is " + newest);
    }

    @Test
    void rebuildThatBeganBeforeASnapshotWasInstalledIsIgnored() {
        beginTransfer();
        endTransfer();
        long base = behind.runningRaft().base().index();
        assertEquals(sent.index(), base);
        // This rebuild began before the state machine was asked to restore the snapshot.
        behind.step(new RaftEvent.StateMachineRebuilt(0, 0));
        behind.step(new RaftEvent.StateMachineRebuilt(base, base));
        cluster.run(1000);
        assertEquals(leader.runningRaft().last().index(), behind.runningRaft().appliedIndex());
    }

    @Test
    void rebuildFromASnapshotOlderThanTheLogsBaseStopsTheNode() {
        beginTransfer();
        endTransfer();
        long base = behind.runningRaft().base().index();
        assertThrows(Raft.SnapshotLost.class, () -> behind.step(new RaftEvent.StateMachineRebuilt(base - 1, base)));
    }
}
