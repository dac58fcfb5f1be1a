package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.ScriptedRaftCluster.ScriptedNode;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.RejectionReason;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.message.RaftMessage;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.RecoveryQuery;
import dev.huck.runtime.message.RaftMessage.RecoveryQueryReply;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a single node does and reports while it does not lead, and the invariants that stop it. */
class RaftTest {
    private final ScriptedRaftCluster cluster = ScriptedRaftCluster.of(3).start();
    private final ScriptedNode node = cluster.host(1);

    private Raft raft() {
        return node.runningRaft();
    }

    private void receive(RaftMessage message) {
        node.step(new RaftEvent.MessageReceived(message));
    }

    /** Delivers an append from node 2, the leader of term 2, that follows this node's log. */
    private void append(long commit, LogEntry... entries) {
        receive(new Append(2, 1, 2, 1, 1, raft().last(), List.of(entries), commit, new RaftMessage.Applied(0, 0)));
    }

    private void timeOut() {
        cluster.now = raft().deadline();
        node.step(new RaftEvent.Tick());
    }

    private LogEntry configurationWithoutNode1() {
        return new LogEntry(
                2, 2, LogEntryCodec.configuration(0, raft().configuration().without(1)));
    }

    private long reportedAppliedIndex() {
        append(0);
        return ((AppendReply) cluster.network.getLast()).applied().index();
    }

    @Test
    void followerRefusesWhatOnlyALeaderCanDo() {
        cluster.propose(node, "a");
        node.step(new RaftEvent.Read(2, false));
        node.step(new RaftEvent.ChangeMembers(3, ConfigurationChange.of(new ConfigurationChange.Remove(2))));
        node.step(new RaftEvent.TransferLeadership(2));
        assertEquals(
                List.of(
                        new RaftEffect.Rejected(1, RejectionReason.NOT_LEADER),
                        new RaftEffect.Rejected(2, RejectionReason.NOT_LEADER),
                        new RaftEffect.MembershipChangeEnded(3, RejectionReason.NOT_LEADER, true)),
                node.recordedEffects);
        assertEquals(List.of(), List.copyOf(cluster.network));
        assertFalse(raft().confirmsReads());
    }

    @Test
    void syncedIndexAdvancesOnlyWithTheSync() {
        node.slowDisk = true;
        append(0, new LogEntry(2, 2, LogEntryCodec.noop(0)));
        long sequence = node.unwritten.getLast().sequence();
        node.step(new RaftEvent.Persisted(sequence));
        assertEquals(1, raft().syncedIndex());
        node.step(new RaftEvent.Synced(sequence));
        assertEquals(2, raft().syncedIndex());
    }

    @Test
    void nodeKnowsOfItsRemovalOnceThatIsCommittedAndNoLongerCampaigns() {
        append(0, configurationWithoutNode1());
        assertFalse(raft().wasRemoved());
        append(2);
        assertTrue(raft().wasRemoved());
        assertEquals(1, raft().storeId());
        timeOut();
        assertEquals(Role.FOLLOWER, raft().role());
    }

    @Test
    void recoveringNodeDoesNotTrustARemovalInItsLog() {
        node.losePower(0);
        node.start();
        append(2, configurationWithoutNode1());
        assertFalse(raft().wasRemoved());
    }

    @Test
    void nodeWithADamagedLogDoesNotTrustARemovalInItsLog() {
        append(0, configurationWithoutNode1(), new LogEntry(3, 2, LogEntryCodec.noop(0)));
        node.damage(3L);
        node.start();
        append(2);
        assertEquals(2, raft().commitIndex());
        assertFalse(raft().wasRemoved());
    }

    @Test
    void compactionForgetsTheConfigurationsBeforeTheNewBase() {
        append(2, configurationWithoutNode1());
        node.step(new RaftEvent.SnapshotSaved(raft().last()));
        node.step(new RaftEvent.CompactionRequested(false));
        assertFalse(raft().wasRemoved(), "the log no longer proves that the node was a member, as after a restart");
        assertEquals(0, raft().termAt(1));
        assertEquals(2, raft().termAt(2));
        assertEquals(0, raft().lastStamp());
    }

    @Test
    void installedSnapshotReplacesTheLogTheConfigurationAndTheTime() {
        LogPosition position = new LogPosition(9, 1);
        Configuration configuration = raft().configuration().without(3).at(7);
        long stamp = 1_000_000 * MILLIS;
        node.step(new RaftEvent.SnapshotChunkStored(position, 1, configuration, stamp));
        assertEquals(position, raft().last());
        assertEquals(position, raft().snapshot());
        assertEquals(configuration, raft().configuration());
        assertEquals(stamp, raft().newestWallStamp());
    }

    @Test
    void followerReportsNoAppliedIndexUntilItsStateMachineHasLoadedTheSnapshot() {
        append(1);
        assertEquals(1, reportedAppliedIndex());
        node.step(new RaftEvent.SnapshotChunkStored(new LogPosition(9, 2), 1, raft().configuration(), 0));
        node.step(new RaftEvent.Applied(1));
        assertEquals(0, reportedAppliedIndex());
        node.step(new RaftEvent.Applied(9));
        assertEquals(9, reportedAppliedIndex());
    }

    @Test
    void recoveringCandidateWithdrawsWhenAVoterHasALeader() {
        node.losePower(0);
        node.start();
        timeOut();
        answerRecoveryQuery(false);
        answerRecoveryQuery(false);
        timeOut();
        assertEquals(Role.CANDIDATE, raft().role());
        answerRecoveryQuery(true);
        timeOut();
        assertEquals(Role.FOLLOWER, raft().role());
    }

    /** Answers for the two other voters, which have lost power too. */
    private void answerRecoveryQuery(boolean hearsLeader) {
        List<RaftMessage> sent = List.copyOf(cluster.network);
        cluster.network.clear();
        for (RaftMessage message : sent) {
            if (message instanceof RecoveryQuery query) {
                receive(new RecoveryQueryReply(
                        query.to(), 1, 1, query.nonce(), 5, true, hearsLeader, raft().last(), raft().configuration()));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 1200, 1500", "2, 600, 1200"})
    void lastResortLeaderTimesOutAfterAllOtherNodes(long lastResort, long minMillis, long maxMillis) {
        node.step(new RaftEvent.LastResortLeaders(Set.of(lastResort)));
        LongSummaryStatistics millis = LongStream.generate(raft()::randomElectionTimeout)
                .limit(500)
                .map(nanos -> nanos / MILLIS)
                .summaryStatistics();
        assertTrue(millis.getMin() >= minMillis && millis.getMin() <= minMillis + 10, millis::toString);
        assertTrue(millis.getMax() >= maxMillis - 10 && millis.getMax() <= maxMillis, millis::toString);
    }

    @Test
    void secondLeaderInATermStopsTheLeader() {
        ScriptedPeers peers = new ScriptedPeers(3);
        Append append = new Append(2, 1, ScriptedPeers.TERM, 1, 1, LogPosition.START, List.of(), 0);
        assertEquals(
                "two leaders in term 2: 1 and 2",
                assertThrows(AssertionError.class, () -> peers.receive(append)).getMessage());
    }

    @Test
    void snapshotThatIsCompleteOnlyAfterTheNodeWasElectedLeavesItsLogAlone() {
        ScriptedPeers peers = new ScriptedPeers(3);
        LogPosition covered = new LogPosition(1, 1);
        peers.node.step(new RaftEvent.SnapshotChunkStored(covered, 1, peers.raft.configuration(), 0));
        assertEquals(covered, peers.raft.snapshot());
        assertEquals(2, peers.raft.commitIndex());
        assertEquals(2, peers.raft.last().index());
        assertEquals(List.of(), List.copyOf(peers.cluster.network));
    }

    @Test
    void electedNodeEndsItsRepairBeforeItsRecovery() {
        ScriptedRaftCluster one = ScriptedRaftCluster.of(1).start();
        ScriptedNode sole = one.host(1);
        sole.damage(2L);
        sole.losePower(0);
        sole.slowDisk = true;
        sole.start();
        while (sole.runningRaft().role() != Role.CANDIDATE) {
            one.tick();
        }
        sole.runningRaft()
                .step(one.now, new RaftEvent.Persisted(sole.unwritten.getLast().sequence()));
        List<RaftEffect> ends = List.of(new RaftEffect.EndLogRepair(), new RaftEffect.EndRecovery());
        assertEquals(
                ends,
                sole.runningRaft().effects().stream().filter(ends::contains).toList());
    }

    @Test
    void snapshotBeyondALeadersLogStopsTheLeader() {
        ScriptedPeers peers = new ScriptedPeers(3);
        RaftEvent stored = new RaftEvent.SnapshotChunkStored(new LogPosition(9, 1), 1, raft().configuration(), 0);
        assertThrows(AssertionError.class, () -> peers.node.step(stored));
        assertEquals(2, peers.raft.last().index());
    }

    @Test
    void termCannotFallAndTheCommitIndexCannotLeaveTheLog() {
        assertThrows(AssertionError.class, () -> raft().becomeFollower(0));
        assertThrows(AssertionError.class, () -> raft().commitTo(2));
    }
}
