package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a leader sends to one peer, and what it concludes from that peer's replies. */
class PeerReplicationTest {
    private static final long MIB = 1 << 20;

    private static List<RaftEffect.ReadSnapshotChunk> chunkReads(ScriptedPeers peers) {
        return peers.node.effectsOfType(RaftEffect.ReadSnapshotChunk.class);
    }

    /** Returns a leader that has compacted its log through index 3, while node 3 has been silent at index 2. */
    private static ScriptedPeers compactedBeyondNode3() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.commit(100);
        peers.pass(1200 * MILLIS, 2);
        peers.compact();
        assertEquals(3, peers.raft.base().index());
        return peers;
    }

    /** Returns a leader that has sent the whole snapshot at index 3 to node 3. */
    private static ScriptedPeers sendingSnapshotToNode3() {
        ScriptedPeers peers = compactedBeyondNode3();
        peers.pass(100 * MILLIS, 2);
        peers.node.step(new RaftEvent.SnapshotChunkRead(
                3, chunkReads(peers).get(0).stream(), peers.raft.base(), 1, 0, new byte[1]));
        return peers;
    }

    /** Returns a leader that caches no entries, and has asked its log store for the entries 3 and 4 for node 3. */
    private static ScriptedPeers readingForNode3() {
        ScriptedPeers peers = ScriptedPeers.withLimits(MIB, 0, MIB, MIB);
        peers.commit(100);
        peers.commit(100);
        peers.node.slowReads = true;
        peers.reject(3, new LogPosition(2, ScriptedPeers.TERM));
        peers.acknowledge(3, 2);
        peers.cluster.network.clear();
        return peers;
    }

    private static void answerRead(ScriptedPeers peers, List<LogEntry> entries) {
        List<RaftEffect.ReadEntries> reads = peers.node.effectsOfType(RaftEffect.ReadEntries.class);
        peers.node.step(new RaftEvent.EntriesRead(reads.get(reads.size() - 1).token(), entries));
    }

    @Test
    void nothingIsSentWhileTheWindowIsFull() {
        ScriptedPeers peers = ScriptedPeers.withLimits(200, MIB, MIB, MIB);
        for (int i = 0; i < 3; i++) {
            peers.propose(100);
        }
        assertEquals(List.of(3L, 4L), peers.entriesSentTo(3));
        peers.acknowledge(3, 3);
        assertEquals(List.of(3L, 4L, 5L), peers.entriesSentTo(3));
    }

    @ParameterizedTest
    @CsvSource({"200, 2", "201, 1"})
    void onlyAnEntryLargerThanTheWindowWaitsForEarlierMessages(int cost, int sent) {
        ScriptedPeers peers = ScriptedPeers.withLimits(200, MIB, MIB, MIB);
        peers.propose(100);
        peers.propose(cost);
        assertEquals(sent, peers.entriesSentTo(3).size());
    }

    @Test
    void commitIndexThatWasSentWithItsEntryIsNotAnnouncedAgain() {
        ScriptedPeers peers = ScriptedPeers.withLimits(100, MIB, MIB, MIB);
        peers.commit(100);
        peers.commit(100);
        peers.pass(2 * MILLIS);
        peers.acknowledge(3, 3);
        peers.acknowledge(3, 4);
        assertEquals(peers.cluster.now + 100 * MILLIS, peers.raft.deadline());
    }

    @Test
    void entriesThatAreNoLongerCachedAreReadFromTheLogStore() {
        ScriptedPeers peers = readingForNode3();
        answerRead(peers, peers.node.disk.subList(2, 4));
        assertEquals(List.of(3L, 4L), peers.entriesSentTo(3));
    }

    @Test
    void readThatDoesNotBeginWithThePeersNextEntryIsRepeated() {
        ScriptedPeers peers = readingForNode3();
        answerRead(peers, List.of());
        peers.acknowledge(3, 3); // The entry was on its way after all.
        answerRead(peers, peers.node.disk.subList(2, 4));
        assertEquals(List.of(), peers.entriesSentTo(3));
        answerRead(peers, peers.node.disk.subList(3, 4));
        assertEquals(List.of(4L), peers.entriesSentTo(3));
    }

    @Test
    void entriesThatWereCompactedWhileTheyWereReadAreReplacedByASnapshot() {
        ScriptedPeers peers = readingForNode3();
        List<LogEntry> read = List.copyOf(peers.node.disk.subList(2, 4));
        peers.pass(1200 * MILLIS, 2);
        peers.node.step(new RaftEvent.SnapshotSaved(new LogPosition(3, ScriptedPeers.TERM)));
        peers.node.step(new RaftEvent.CompactionRequested(false));
        answerRead(peers, read);
        assertEquals(List.of(), peers.entriesSentTo(3));
        assertEquals(1, chunkReads(peers).size());
    }

    @Test
    void peerThatAcceptsAProbeAfterItsNextEntryWasCompactedIsSentASnapshot() {
        ScriptedPeers peers = compactedBeyondNode3();
        assertEquals(List.of(), chunkReads(peers));
        peers.acknowledge(3, 2);
        assertEquals(1, chunkReads(peers).size());
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 0"})
    void peerWhoseLogEndsAtTheBaseIsSentASnapshotOnlyIfItsTermDiffers(long term, int snapshots) {
        ScriptedPeers peers = compactedBeyondNode3();
        peers.reject(3, new LogPosition(3, term));
        assertEquals(snapshots, chunkReads(peers).size());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3})
    void probingResumesAtTheSnapshotAndOnlyItsDurablePartCounts(long durable) {
        ScriptedPeers peers = sendingSnapshotToNode3();
        peers.cluster.network.clear();
        peers.confirmSnapshot(3, peers.raft.base(), durable, 0);
        assertEquals(Math.max(2, durable), peers.raft.matchIndexOf(3));
        assertEquals(peers.raft.base(), peers.lastAppendTo(3).previous());
    }

    @Test
    void snapshotReplyConfirmsTheLeadershipForReads() {
        ScriptedPeers peers = sendingSnapshotToNode3();
        assertFalse(peers.raft.confirmsReads());
        peers.node.step(new RaftEvent.Read(5, false));
        assertTrue(peers.raft.confirmsReads());
        peers.confirmSnapshot(3, peers.raft.base(), 3, 0);
        assertEquals(List.of(new RaftEffect.ReadReady(5, 3)), peers.node.effectsOfType(RaftEffect.ReadReady.class));
    }

    @Test
    void recoveringPeerIsSentItsTargetAndItsSnapshotDoesNotCount() {
        ScriptedPeers peers = sendingSnapshotToNode3();
        peers.confirmSnapshot(3, peers.raft.base(), 3, 77);
        assertTrue(peers.cluster.network.contains(new RaftMessage.RecoveryTarget(1, 3, ScriptedPeers.TERM, 77, 3)));
        assertEquals(0, peers.raft.matchIndexOf(3));
    }

    @Test
    void repliesOfANodeThatIsNoMemberAreIgnored() {
        ScriptedPeers peers = new ScriptedPeers(3);
        long stream = peers.progress(2).stream;
        long index = peers.propose(100);
        LogPosition last = peers.raft.last();
        peers.receive(new AppendReply(9, 1, ScriptedPeers.TERM, stream, 1, true, index, index, last, 0));
        peers.receive(new SnapshotReply(9, 1, ScriptedPeers.TERM, stream, 1, last, 0, true, index, 0));
        assertEquals(2, peers.raft.commitIndex());
        assertEquals(-1, peers.raft.matchIndexOf(9));
        assertNull(peers.raft.appliedOf(9));
        assertFalse(peers.replication.isCaughtUp(9));
    }

    @Test
    void peerHoldsBackCompactionUntilItHasStoredNothingForAHundredElectionTimeouts() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.commit(100);
        peers.acknowledge(3, 3);
        peers.pass(1);
        peers.commit(100);
        peers.pass(120_000 * MILLIS - 2, 2, 3);
        assertEquals(3, peers.raft.lastUnneeded());
        peers.pass(1, 2, 3);
        assertEquals(4, peers.raft.lastUnneeded());
    }

    @Test
    void peerWhoseLogIsUnknownHoldsBackNoCompaction() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.addLearner(9);
        assertEquals(2, peers.raft.lastUnneeded());
    }

    @Test
    void heartbeatsAreSentInTheOrderOfStoreIds() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.addLearner(9);
        peers.addLearner(5);
        peers.cluster.network.clear();
        peers.pass(2 * MILLIS);
        assertEquals(
                List.of(2L, 3L, 5L, 9L),
                peers.cluster.network.stream().map(RaftMessage::to).toList());
    }

    @Test
    void memberGetsNoHeartbeatInTheIterationThatCommitsItsRemoval() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.addLearner(9);
        peers.change(new ConfigurationChange.Remove(9));
        peers.cluster.network.clear();
        peers.raft.step(peers.cluster.now, new RaftEvent.MessageReceived(peers.reply(2, 1, 4, 0, 4)));
        peers.pass(100 * MILLIS);
        assertEquals(
                List.of(2L, 3L),
                peers.cluster.network.stream().map(RaftMessage::to).toList());
    }

    @Test
    void commitIndexAdvancesInTheStepThatCompletesTheQuorum() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.propose(100);
        peers.raft.step(peers.cluster.now, new RaftEvent.MessageReceived(peers.reply(2, 1, 3, 0, 3)));
        assertEquals(3, peers.raft.commitIndex());
        peers.node.slowDisk = true;
        peers.commit(100);
        assertEquals(3, peers.raft.commitIndex());
        peers.raft.step(
                peers.cluster.now,
                new RaftEvent.Persisted(peers.node.unwritten.getLast().sequence()));
        assertEquals(4, peers.raft.commitIndex());
    }

    @Test
    void entriesThatTheNewQuorumHoldsAreCommittedAsSoonAsTheJointConfigurationEnds() {
        ScriptedPeers peers = new ScriptedPeers(2);
        peers.change(new ConfigurationChange.Remove(2));
        peers.acknowledge(2, 2);
        long joint = peers.raft.configuration().index();
        long index = peers.propose(100);
        peers.node.slowDisk = true;
        peers.acknowledge(2, joint);
        assertEquals(index, peers.raft.commitIndex());
    }

    @Test
    void peerStaysCaughtUpWhileItLacksOnlyEntriesOfTheLastElectionTimeout() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.commit(100);
        peers.acknowledge(3, 2);
        peers.pass(600 * MILLIS, 2, 3);
        assertTrue(peers.replication.isCaughtUp(3));
        peers.pass(1, 2, 3);
        assertFalse(peers.replication.isCaughtUp(3));
    }

    @Test
    void peerWithTheWholeLogStaysCaughtUpWhileItResponds() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.pass(400 * MILLIS, 2);
        peers.confirmSnapshot(3, peers.raft.last(), 2, 0); // Any reply to a new round is a response.
        peers.pass(600 * MILLIS, 2);
        assertTrue(peers.replication.isCaughtUp(3));
        peers.pass(1, 2);
        assertFalse(peers.replication.isCaughtUp(3));
    }

    @Test
    void peerIsNotCaughtUpWhileItIsProbedOrRecovering() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.reject(2, peers.raft.last());
        assertFalse(peers.replication.isCaughtUp(2));
        peers.receive(peers.reply(3, peers.replication.newestRound(), 2, 77, 2));
        assertFalse(peers.replication.isCaughtUp(3));
    }

    @Test
    void votersWithoutAProgressRecordConfirmNothing() {
        ScriptedPeers peers = new ScriptedPeers(3);
        LogReplicator unopened = new LogReplicator(peers.raft);
        assertFalse(unopened.hasQuorum());
        assertEquals(0, unopened.confirmedRound());
        assertEquals(peers.cluster.now - 1200 * MILLIS, unopened.confirmedAt());
    }

    @Test
    void newMemberThatMustStartFromAFreshSnapshotIsSentNoEntries() {
        ScriptedPeers peers = new ScriptedPeers(3);
        peers.raft.snapshotsForNewMembers(true);
        peers.addLearner(9);
        peers.reject(9, LogPosition.START);
        peers.acknowledge(9, 0);
        assertEquals(List.of(), peers.entriesSentTo(9));
        assertEquals(1, peers.node.effectsOfType(RaftEffect.TakeSnapshot.class).size());
    }
}
