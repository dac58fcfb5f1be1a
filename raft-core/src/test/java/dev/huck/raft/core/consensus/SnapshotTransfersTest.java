package dev.huck.raft.core.consensus;

import static dev.huck.raft.core.consensus.ScriptedRaftCluster.SETTINGS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConfigurationChange;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.message.RaftMessage.Append;
import dev.huck.runtime.message.RaftMessage.AppendReply;
import dev.huck.runtime.message.RaftMessage.ChunkUnavailable;
import dev.huck.runtime.message.RaftMessage.InstallSnapshot;
import dev.huck.runtime.message.RaftMessage.ServeChunk;
import dev.huck.runtime.message.RaftMessage.SnapshotReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests, message by message, when a leader sends a snapshot, which member it asks to send it, and which replies count. */
class SnapshotTransfersTest extends SingleNodeTestBase {
    private static final LogPosition SNAPSHOT = at(5, 1);
    private static final long REPLY_TIMEOUT = ELECTION_MIN / 2;
    private static final long BEHIND = 3;
    private static final long NEW = 9;

    /** Elects the node, whose log begins after {@link #SNAPSHOT}. The members after the three voters are learners. */
    private void lead(int members, boolean delegates) {
        VotingStatus[] statuses = new VotingStatus[members];
        Arrays.setAll(statuses, i -> i < 3 ? VotingStatus.VOTER : VotingStatus.LEARNER);
        configure(configuration(1, statuses));
        store(1, 1, 1, 1);
        compact(5);
        node.start();
        raft().snapshotsFromMembers(delegates);
        elect();
        acknowledge(2);
        cluster.network.clear();
    }

    /** Lets a peer reject the leader's probe, and report the end of its log. */
    private void reject(long peer, LogPosition last) {
        receive(new AppendReply(peer, 1, raft().term(), streamTo(peer), newestRound(), false, 0, 0, last, 0));
    }

    private void reply(LogPosition position, long next) {
        receive(new SnapshotReply(BEHIND, 1, 2, streamTo(BEHIND), newestRound(), position, next, false, 0, 0));
    }

    private void read(long peer, long stream, LogPosition position) {
        node.step(new RaftEvent.SnapshotChunkRead(peer, stream, position, 9, 0, new byte[3]));
    }

    /** Removes and returns the chunks that the leader has begun to read itself. */
    private List<RaftEffect.ReadSnapshotChunk> reads() {
        List<RaftEffect.ReadSnapshotChunk> reads = node.effectsOfType(RaftEffect.ReadSnapshotChunk.class);
        node.recordedEffects.removeAll(reads);
        return reads;
    }

    private List<Long> askedSources() {
        return sent(ServeChunk.class).stream().map(ServeChunk::to).distinct().toList();
    }

    /** Lets time pass, during which every peer answers the heartbeats but stores nothing new. */
    private void idle(long nanos) {
        for (long left = nanos; left > 0; left -= SETTINGS.heartbeatNanos()) {
            tickAfter(Math.min(left, SETTINGS.heartbeatNanos()));
            for (Append append : sent(Append.class)) {
                if (append.entries().isEmpty()) {
                    acknowledgeUpTo(append.to(), append.previous().index());
                }
            }
        }
    }

    private void change(ConfigurationChange.Step step) {
        node.step(new RaftEvent.ChangeMembers(1, ConfigurationChange.of(step)));
    }

    @Test
    void chunkIsSentOnlyInTheTransferThatReadIt() {
        lead(3, false);
        reject(BEHIND, at(1, 1));
        long stream = only(reads()).stream();
        read(NEW, stream, SNAPSHOT);
        read(BEHIND, stream - 1, SNAPSHOT);
        read(2, streamTo(2), SNAPSHOT);
        assertEquals(List.of(), sent(InstallSnapshot.class));
        read(BEHIND, stream, SNAPSHOT);
        assertEquals(BEHIND, only(sent(InstallSnapshot.class)).to());
    }

    @Test
    void onlyANewOffsetInTheCurrentSnapshotIsRead() {
        lead(3, false);
        reject(BEHIND, at(1, 1));
        read(BEHIND, only(reads()).stream(), SNAPSHOT);
        long stream = streamTo(BEHIND);
        reply(at(6, 2), 3);
        reply(SNAPSHOT, 0);
        assertEquals(List.of(), reads());
        reply(SNAPSHOT, 3);
        assertEquals(List.of(new RaftEffect.ReadSnapshotChunk(BEHIND, stream, SNAPSHOT, 3)), reads());
    }

    @ParameterizedTest
    @CsvSource({"5, 3, true", "5, 0, false", "4, 3, false"})
    void transferResumesAfterATimeoutUnlessItHasNotBegunOrItsSnapshotIsOutdated(
            long index, long offset, boolean resumes) {
        lead(3, false);
        reject(BEHIND, at(1, 1));
        long stream = streamTo(BEHIND);
        read(BEHIND, stream, at(index, 1));
        reply(at(index, 1), offset);
        node.step(new RaftEvent.SnapshotChunkRead(BEHIND, stream, at(index, 1), 9, offset, new byte[3]));
        reads();
        idle(REPLY_TIMEOUT + 1);
        assertEquals(
                new RaftEffect.ReadSnapshotChunk(
                        BEHIND, stream, resumes ? SNAPSHOT : LogPosition.START, resumes ? offset : 0),
                only(reads()));
    }

    @Test
    void leaderHandsATransferThatHasNotBegunToAMemberOnceItsOwnReadHasEnded() {
        lead(4, false);
        reject(BEHIND, at(1, 1));
        raft().snapshotsFromMembers(true);
        idle(REPLY_TIMEOUT + 1);
        assertEquals(List.of(), askedSources());
        node.step(
                new RaftEvent.SnapshotChunkRead(BEHIND, only(reads()).stream(), LogPosition.START, 0, 0, new byte[0]));
        idle(REPLY_TIMEOUT + 1);
        assertEquals(List.of(2L), askedSources());
    }

    @Test
    void leaderKeepsATransferWhoseFirstChunkItIsStillReading() {
        lead(3, false);
        reject(BEHIND, at(1, 1));
        raft().snapshotsFromMembers(true);
        idle(REPLY_TIMEOUT + 1);
        read(BEHIND, only(reads()).stream(), SNAPSHOT);
        reply(SNAPSHOT, 3);
        assertEquals(3, only(reads()).offset());
    }

    @Test
    void repeatedReplyDoesNotMakeAMemberSendAChunkTwice() {
        lead(3, true);
        reject(BEHIND, at(1, 1));
        reply(SNAPSHOT, 3);
        reply(SNAPSHOT, 3);
        assertEquals(
                List.of(0L, 3L),
                sent(ServeChunk.class).stream().map(ServeChunk::offset).toList());
    }

    @Test
    void transfersAreSpreadOverTheLearners() {
        lead(7, true);
        acknowledge(4, 5);
        List<Long> sources = new ArrayList<>();
        for (long peer : List.of(BEHIND, 6L, 7L)) {
            reject(peer, at(1, 1));
            sources.addAll(askedSources());
        }
        assertEquals(List.of(4L, 5L, 4L), sources);
    }

    @Test
    void voterWhoseLogEndsWhereTheLeadersBeginsMaySendTheSnapshot() {
        lead(4, true);
        acknowledgeUpTo(BEHIND, 5);
        reject(2, at(1, 1));
        assertEquals(List.of(BEHIND), askedSources());
    }

    @Test
    void memberThatIsBeingRemovedIsNotAsked() {
        lead(4, true);
        acknowledge(4);
        change(new ConfigurationChange.Remove(4));
        reject(BEHIND, at(1, 1));
        assertEquals(List.of(2L), askedSources());
    }

    @Test
    void senderThatIsRemovedIsReplaced() {
        lead(4, true);
        acknowledge(4);
        reject(BEHIND, at(1, 1));
        assertEquals(List.of(4L), askedSources());
        change(new ConfigurationChange.Remove(4));
        acknowledge(2);
        cluster.network.clear();
        idle(REPLY_TIMEOUT + 1);
        assertEquals(List.of(2L), askedSources());
    }

    @Test
    void refusalCountsOnlyFromTheCurrentSenderOfARunningTransfer() {
        lead(4, true);
        acknowledge(4);
        reject(BEHIND, at(1, 1));
        long stream = only(sent(ServeChunk.class)).stream();
        receive(new ChunkUnavailable(4, 1, 1, BEHIND, stream, false));
        receive(new ChunkUnavailable(4, 1, 2, NEW, stream, false));
        receive(new ChunkUnavailable(4, 1, 2, 2, streamTo(2), false));
        receive(new ChunkUnavailable(2, 1, 2, BEHIND, stream, false));
        assertEquals(List.of(), askedSources());
        receive(new ChunkUnavailable(4, 1, 2, BEHIND, stream, false));
        assertEquals(List.of(2L), askedSources());
    }

    @Test
    void senderThatRefusedIsAskedAgainInTheNextTransfer() {
        lead(4, true);
        acknowledge(4);
        reject(BEHIND, at(1, 1));
        receive(new ChunkUnavailable(4, 1, 2, BEHIND, streamTo(BEHIND), false));
        reject(BEHIND, at(1, 1));
        assertEquals(
                List.of(4L, 2L, 4L),
                sent(ServeChunk.class).stream().map(ServeChunk::to).toList());
    }

    @ParameterizedTest
    @CsvSource({"false, 2, 0, 4", "false, 2, 1, 2", "true, 10, 0, 4", "true, 10, 1, 2"})
    void senderWithoutProgressIsReplacedAfterTwoElectionTimeoutsOrTenIfItIsReading(
            boolean reading, long timeouts, long more, long next) {
        lead(4, true);
        acknowledge(4);
        reject(BEHIND, at(1, 1));
        long end = cluster.now + timeouts * ELECTION_MAX + more;
        while (cluster.now < end - ELECTION_MAX) {
            idle(SETTINGS.heartbeatNanos());
            if (reading) {
                receive(new ChunkUnavailable(4, 1, 2, BEHIND, streamTo(BEHIND), true));
            }
        }
        assertEquals(List.of(4L), askedSources());
        resendAt(end);
        assertEquals(List.of(next), askedSources());
    }

    /** Lets all peers answer the heartbeats until the given time, and only then lets the reply timeout expire. */
    private void resendAt(long time) {
        while (cluster.now < time) {
            cluster.now = Math.min(time, cluster.now + SETTINGS.heartbeatNanos());
            node.step(new RaftEvent.Read(1, false));
            for (Append append : sent(Append.class)) {
                acknowledgeUpTo(append.to(), append.previous().index());
            }
        }
        tickAfter(0);
    }

    /** Makes the leader wait long for learner 4 to store an entry, as that learner needed very long for the previous one. */
    private void stallLearner() {
        acknowledge(4);
        cluster.propose(node, "slow");
        acknowledge(2);
        cluster.network.clear();
        for (int i = 0; i < 20; i++) {
            cluster.now += SETTINGS.heartbeatNanos();
            node.step(new RaftEvent.Read(1, false));
            acknowledge(2);
        }
        acknowledge(4);
        cluster.propose(node, "never stored");
        acknowledge(2);
        cluster.network.clear();
    }

    @ParameterizedTest
    @CsvSource({"0, 4", "1, 2"})
    void memberThatHasStoredNoEntryForTwoElectionTimeoutsIsNotAsked(long more, long source) {
        lead(4, true);
        stallLearner();
        idle(2 * ELECTION_MAX + more);
        reject(BEHIND, at(1, 1));
        assertEquals(List.of(source), askedSources());
    }

    @Test
    void senderThatStopsStoringEntriesIsReplaced() {
        lead(4, true);
        stallLearner();
        idle(2 * ELECTION_MAX);
        reject(BEHIND, at(1, 1));
        idle(REPLY_TIMEOUT + 1);
        assertEquals(List.of(4L, 2L), askedSources());
    }

    /** Elects the node with a whole log, and lets the cluster use version 2 of the state machine. */
    private void leadWithWholeLog(boolean freshSnapshots) {
        List<Member> members = voters(1, 1, 2, 3).members().stream()
                .map(member -> member.at(member.address(), new SupportedVersions(1, 6, 1, 2)))
                .toList();
        configure(new Configuration(1, members, SETTINGS, 2));
        node.start();
        raft().snapshotsFromMembers(true);
        raft().snapshotsForNewMembers(freshSnapshots);
        elect();
    }

    /** Adds a learner with an empty log, whose program supports the state machine from the given version on. */
    private void join(int machineMin) {
        change(new ConfigurationChange.Add(
                new Member(NEW, "new", "host:9", VotingStatus.LEARNER, new SupportedVersions(1, 6, machineMin, 2))));
        reportEmptyLog(NEW);
    }

    private void reportEmptyLog(long peer) {
        reject(peer, LogPosition.START);
        acknowledgeUpTo(peer, 0);
    }

    private boolean sentEntriesTo(long peer) {
        return sent(Append.class).stream()
                .anyMatch(append -> append.to() == peer && !append.entries().isEmpty());
    }

    private int snapshotsTaken() {
        return node.effectsOfType(RaftEffect.TakeSnapshot.class).size();
    }

    @ParameterizedTest
    @CsvSource({"1, true, false", "2, false, false", "2, true, true"})
    void newMemberThatMayNotSupportTheOldEntriesGetsTheLeadersOwnSnapshotIfThereIsOne(
            int machineMin, boolean hasSnapshot, boolean getsSnapshot) {
        leadWithWholeLog(false);
        acknowledge(2);
        if (hasSnapshot) {
            node.step(new RaftEvent.SnapshotSaved(at(2, 2)));
        }
        join(machineMin);
        assertEquals(getsSnapshot ? 1 : 0, reads().size());
        assertEquals(!getsSnapshot, sentEntriesTo(NEW));
        assertEquals(0, snapshotsTaken());
    }

    @Test
    void newMemberWaitsForAFreshSnapshotOfAllEntriesThatWereCommittedWhenItJoined() {
        leadWithWholeLog(true);
        node.stuckMachine = true;
        acknowledge(2);
        join(1);
        assertEquals(0, snapshotsTaken());
        node.step(new RaftEvent.Applied(2));
        assertEquals(1, snapshotsTaken());
        assertEquals(List.of(), reads());
        node.step(new RaftEvent.SnapshotSaved(at(2, 2)));
        assertEquals(NEW, only(reads()).peer());
        assertFalse(sentEntriesTo(NEW));
    }

    @Test
    void newMemberGetsTheLogIfTheFreshSnapshotFails() {
        leadWithWholeLog(true);
        acknowledge(2);
        join(1);
        assertFalse(sentEntriesTo(NEW));
        node.step(new RaftEvent.SnapshotAbandoned());
        assertTrue(sentEntriesTo(NEW));
    }

    @Test
    void voterWithAnEmptyLogNeedsNoFreshSnapshot() {
        leadWithWholeLog(true);
        acknowledge(2);
        node.step(new RaftEvent.SnapshotSaved(at(2, 2)));
        reportEmptyLog(BEHIND);
        assertTrue(sentEntriesTo(BEHIND));
    }

    @Test
    void newMemberThatHasEntriesNeedsNoFreshSnapshot() {
        lead(4, false);
        raft().snapshotsForNewMembers(true);
        change(new ConfigurationChange.Add(ScriptedRaftCluster.member(NEW, VotingStatus.LEARNER)));
        reject(NEW, at(1, 1));
        assertEquals(NEW, only(reads()).peer());
        assertEquals(0, snapshotsTaken());
    }
}
