package dev.huck.raft.core.consensus.invariant;

import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.ONE_TO_THREE;
import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.configurationAt;
import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.core;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checks that compare a node with the entries that the whole cluster has committed. */
class CommitChecksTest {
    private final List<String> found = new ArrayList<>();
    private final List<String> messages = new ArrayList<>();
    private final InvariantViolationReporter report = (invariant, message) -> {
        found.add(invariant);
        messages.add(message);
    };
    private final CommittedLog committed = new CommittedLog();
    private Set<Long> durableOn = Set.of(1L, 2L, 3L);
    private final CommitSafetyCheck commits =
            new CommitSafetyCheck(report, (store, index, term) -> durableOn.contains(store), committed);

    private void expect(String... expected) {
        assertEquals(List.of(expected), found);
        found.clear();
    }

    /** Commits one entry of each given term, in that term. */
    private void commit(long... terms) {
        for (long term : terms) {
            committed.add(term, term);
        }
    }

    private static FakeConsensusView compacted(long index, long term) {
        return new FakeConsensusView(Role.FOLLOWER, 9, 0, index, new LogPosition(index, term), ONE_TO_THREE);
    }

    @Test
    void nodeThatCommitsAnotherEntryAtACommittedIndexIsReported() {
        commit(1, 2);
        commits.observe(core(Role.FOLLOWER, 3, 2, 1, 2), 0, ONE_TO_THREE);
        expect();
        commits.observe(core(Role.FOLLOWER, 3, 2, 1, 3), 1, ONE_TO_THREE);
        expect("committed entries stay");
    }

    @Test
    void newLeaderMayKeepACommitIndexOfAnEarlierTerm() {
        commit(1);
        commits.observe(core(Role.LEADER, 2, 1, 1, 2), 1, ONE_TO_THREE);
        expect();
    }

    @Test
    void entryThatIsCommittedBeforeAQuorumHasItDurablyIsReported() {
        durableOn = Set.of(1L, 2L);
        commits.observe(core(Role.LEADER, 1, 1, 1), 0, ONE_TO_THREE);
        expect();
        durableOn = Set.of(1L);
        commits.observe(core(Role.LEADER, 1, 2, 1, 1), 1, ONE_TO_THREE);
        expect("commit needs a quorum");
    }

    @Test
    void quorumOfTheConfigurationBeforeOrAfterTheStepIsEnough() {
        durableOn = Set.of(1L, 2L);
        Configuration joint = configurationAt(1, VotingStatus.OUTGOING);
        commits.observe(core(Role.LEADER, 1, 1, 1), 0, joint);
        commits.observe(new FakeConsensusView(Role.LEADER, 1, 1, 2, LogPosition.START, joint, 1, 1), 1, ONE_TO_THREE);
        expect();
    }

    @Test
    void snapshotOfEntriesThatWereNotCommittedIsReported() {
        commit(1, 2);
        commits.observe(compacted(2, 2), 0, ONE_TO_THREE);
        expect();
        commits.observe(compacted(3, 2), 0, ONE_TO_THREE);
        expect("commit safety");
        commits.observe(compacted(2, 1), 0, ONE_TO_THREE);
        expect("committed entries stay");
    }

    @Test
    void deposedLeaderMayOverwriteACopyOfAnEntryThatALaterTermHasCommitted() {
        committed.add(2, 3);
        committed.add(2, 4);
        CommittedTruncationCheck check = new CommittedTruncationCheck(report, committed);
        check.dropped(new LogEntry(2, 2, new byte[1]));
        expect();
        check.dropped(new LogEntry(1, 2, new byte[1]));
        expect("committed entries stay");
    }

    @Test
    void droppedEntryIsReportedOnlyIfThatVeryEntryIsCommitted() {
        commit(1, 2);
        CommittedTruncationCheck check = new CommittedTruncationCheck(report, committed);
        check.dropped(new LogEntry(2, 1, new byte[1]));
        check.dropped(new LogEntry(3, 2, new byte[1]));
        expect();
        check.dropped(new LogEntry(2, 2, new byte[1]));
        expect("committed entries stay");
    }

    @Test
    void reportOfATruncationNamesTheLastEntryThatIsKept() {
        commit(1, 1, 1);
        new CommittedTruncationCheck(report, committed).truncated(core(Role.FOLLOWER, 2, 3, 1, 1, 1), 2);
        assertEquals(List.of("store 1 drops the entries after 1, although it knows that 3 is committed"), messages);
    }

    @Test
    void leaderNeedsNoEntryThatItsSnapshotCovers() {
        committed.restart(new LogPosition(5, 2));
        new LeaderCompleteness(report, committed).elected(compacted(5, 2));
        expect();
    }

    @Test
    void committedLogKnowsTheTermOfEachEntryAfterManyLeaders() {
        for (long term = 1; term <= 40; term++) {
            commit(term, term);
        }
        assertEquals(80, committed.last());
        for (long index = 1; index <= 80; index++) {
            assertEquals((index + 1) / 2, committed.term(index));
        }
    }

    @Test
    void entryCountsForTheTermInWhichItWasCommittedAndNotForItsOwn() {
        committed.restart(new LogPosition(10, 1));
        commit(2, 2);
        committed.add(2, 4);
        commit(4);
        assertEquals(List.of(2L, 4L), List.of(committed.term(13), committed.term(14)));
        assertEquals(
                List.of(10L, 12L, 12L, 14L),
                LongStream.rangeClosed(2, 5)
                        .mapToObj(committed::lastCommittedBefore)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"9, 4, 2", "3, 3, 2", "2, 2, 1", "1, 1, 1"})
    void committedLogForgetsTheEntriesThatTheClusterHasGivenUp(long through, long last, long lastTerm) {
        commit(1, 1, 2, 2);
        committed.truncate(through);
        assertEquals(Math.min(last, 2), committed.lastCommittedBefore(2));
        assertEquals(last, committed.lastCommittedBefore(3));
        commit(3);
        assertEquals(lastTerm, committed.term(last));
        assertEquals(3, committed.term(last + 1));
    }

    @Test
    void committedLogMayLoseAllEntries() {
        commit(1, 2);
        committed.truncate(0);
        assertEquals(0, committed.lastCommittedBefore(3));
    }

    /** Store 1 has the given status, and stores 2 and 3 are voters. */
    @ParameterizedTest
    @CsvSource({
        "VOTER, true",
        "LEAVING, true",
        "RETREATING, true",
        "INCOMING, false",
        "OUTGOING, false",
        "DEMOTED, false",
        "LEARNER, false",
        "JOINING, false",
        "AWAITED, false"
    })
    void memberCompletesAQuorumOnlyIfItVotesInBothHalves(VotingStatus status, boolean completes) {
        Configuration configuration = configurationAt(1, status);
        assertEquals(completes, QuorumCounter.isQuorum(configuration, store -> store != 3));
        assertTrue(QuorumCounter.isQuorum(configuration, store -> store != 1));
    }

    @ParameterizedTest
    @CsvSource({"INCOMING, false", "OUTGOING, false", "DEMOTED, false", "LEARNER, true"})
    void jointQuorumNeedsAMajorityOfEachHalf(VotingStatus status, boolean isQuorum) {
        Configuration two = configurationAt(1, status).without(3);
        assertEquals(isQuorum, QuorumCounter.isQuorum(two, store -> store == 2));
    }
}
