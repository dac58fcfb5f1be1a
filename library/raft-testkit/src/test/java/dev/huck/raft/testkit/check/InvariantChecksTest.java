package dev.huck.raft.testkit.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.CommitSafetyCheck;
import dev.huck.raft.core.consensus.invariant.CommittedLog;
import dev.huck.raft.core.consensus.invariant.CommittedTruncationCheck;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.ElectionSafety;
import dev.huck.raft.core.consensus.invariant.InvariantViolationReporter;
import dev.huck.raft.core.consensus.invariant.LeaderCompleteness;
import dev.huck.raft.core.consensus.invariant.QuorumCounter;
import dev.huck.raft.core.consensus.invariant.TermAndIndexMonotonicityCheck;
import dev.huck.raft.core.consensus.invariant.VoteOncePerTerm;
import dev.huck.raft.testkit.check.SimClientOperation.OperationOutcome;
import dev.huck.raft.testkit.check.SimClientOperation.OperationType;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Shows that each invariant check can fail: it reports the violation that it exists for, and accepts similar correct
 * cases.
 */
class InvariantChecksTest {
    private final List<String> found = new ArrayList<>();
    private final InvariantViolationReporter report = (invariant, message) -> found.add(invariant);
    private final CommittedLog committed = new CommittedLog();

    /** A fake consensus core with the given state. */
    private record FakeCore(
            long storeId,
            Role role,
            long term,
            long vote,
            long commitIndex,
            LogPosition base,
            Configuration configuration,
            long... terms)
            implements ConsensusView {

        @Override
        public LogPosition last() {
            int count = terms.length;
            return count == 0 ? base : new LogPosition(base.index() + count, terms[count - 1]);
        }

        @Override
        public long termAt(long index) {
            if (index == base.index()) {
                return base.term();
            }
            return index < base.index() || index > last().index() ? 0 : terms[(int) (index - base.index() - 1)];
        }
    }

    private static FakeCore core(long storeId, Role role, long term, long commit, long... terms) {
        return new FakeCore(storeId, role, term, 0, commit, LogPosition.START, voters(1, 2, 3), terms);
    }

    private static Configuration voters(long... stores) {
        return new Configuration(
                1,
                LongStream.of(stores)
                        .mapToObj(store -> member(store, VotingStatus.VOTER))
                        .toList(),
                Configuration.Settings.DEFAULT);
    }

    private static Member member(long store, VotingStatus voting) {
        return new Member(store, "n" + store, "h:" + store, voting, SupportedVersions.CURRENT);
    }

    @Test
    void twoLeadersInOneTermAreDetected() {
        ElectionSafety check = new ElectionSafety(report);
        check.observe(core(1, Role.LEADER, 5, 0));
        check.observe(core(1, Role.LEADER, 5, 0));
        check.observe(core(2, Role.LEADER, 6, 0));
        expectNothing();
        check.observe(core(3, Role.LEADER, 5, 0));
        expect("election safety");
    }

    @Test
    void decreasingTermIsDetected() {
        TermAndIndexMonotonicityCheck check = new TermAndIndexMonotonicityCheck(report);
        check.observe(core(1, Role.FOLLOWER, 5, 0));
        expectNothing();
        check.observe(core(1, Role.FOLLOWER, 4, 0));
        expect("monotonic progress");
    }

    @Test
    void commitIndexBeyondEndOfLogIsDetected() {
        new TermAndIndexMonotonicityCheck(report).observe(core(1, Role.FOLLOWER, 5, 2, 5));
        expect("monotonic progress");
    }

    @Test
    void differentEntriesWithSameIndexAndTermAreDetected() {
        LogMatchingCheck check = new LogMatchingCheck(report);
        check.appended(LogPosition.START, entry(1, 1, "a"));
        check.appended(LogPosition.START, entry(1, 1, "a"));
        check.appended(LogPosition.START, entry(1, 2, "b"));
        expectNothing();
        check.appended(LogPosition.START, entry(1, 1, "b"));
        expect("log matching");
    }

    @Test
    void sameEntryAfterDifferentPredecessorsIsDetected() {
        LogMatchingCheck check = new LogMatchingCheck(report);
        check.appended(new LogPosition(1, 1), entry(2, 3, "a"));
        check.appended(new LogPosition(1, 2), entry(2, 3, "a"));
        expect("log matching");
    }

    @Test
    void commitOfEntryNotStoredOnQuorumIsDetected() {
        Set<Long> holders = Set.of(1L, 2L);
        CommitSafetyCheck check =
                new CommitSafetyCheck(report, (store, index, term) -> holders.contains(store), committed);
        check.observe(core(1, Role.LEADER, 5, 1, 5), 0, Configuration.EMPTY);
        expectNothing();
        FakeCore five = new FakeCore(1, Role.LEADER, 5, 0, 2, LogPosition.START, voters(1, 2, 3, 4, 5), 5, 5);
        check.observe(five, 1, voters(1, 2, 3, 4, 5));
        expect("commit needs a quorum");
    }

    @Test
    void commitOfEarlierTermEntryByCountingReplicasIsDetected() {
        CommitSafetyCheck check = new CommitSafetyCheck(report, (store, index, term) -> true, committed);
        check.observe(core(1, Role.LEADER, 5, 2, 4, 5), 0, Configuration.EMPTY);
        expectNothing();
        check.observe(core(1, Role.LEADER, 6, 3, 4, 5, 5), 2, Configuration.EMPTY);
        expect("commit by the own term");
    }

    @Test
    void learnerDoesNotCountTowardsQuorum() {
        Configuration configuration = voters(1, 2).with(member(3, VotingStatus.JOINING));
        assertTrue(QuorumCounter.isQuorum(configuration, store -> store < 3));
        assertEquals(false, QuorumCounter.isQuorum(configuration, store -> store != 2));
    }

    @Test
    void jointConfigurationNeedsOldAndNewMajority() {
        Configuration joint =
                voters(1, 2, 3).with(member(3, VotingStatus.OUTGOING)).with(member(4, VotingStatus.INCOMING));
        assertEquals(false, QuorumCounter.isQuorum(joint, store -> store == 2 || store == 3));
        assertTrue(QuorumCounter.isQuorum(joint, store -> store == 1 || store == 2));
    }

    @Test
    void differentEntryCommittedAtSameIndexIsDetected() {
        CommitSafetyCheck check = new CommitSafetyCheck(report, (store, index, term) -> true, committed);
        check.observe(core(1, Role.LEADER, 5, 1, 5), 0, Configuration.EMPTY);
        check.observe(core(2, Role.FOLLOWER, 6, 1, 6), 0, Configuration.EMPTY);
        expect("committed entries stay");
    }

    @Test
    void leaderLackingCommittedEntryIsDetected() {
        committed.add(5, 5);
        LeaderCompleteness check = new LeaderCompleteness(report, committed);
        check.elected(core(1, Role.LEADER, 6, 0, 5));
        check.elected(core(2, Role.LEADER, 5, 0));
        expectNothing();
        check.elected(core(3, Role.LEADER, 6, 0, 4));
        expect("leader completeness");
    }

    @Test
    void droppedCommittedEntryIsDetected() {
        committed.add(5, 5);
        CommittedTruncationCheck check = new CommittedTruncationCheck(report, committed);
        check.dropped(entry(1, 4, "a"));
        check.dropped(entry(2, 5, "a"));
        expectNothing();
        check.dropped(entry(1, 5, "a"));
        expect("committed entries stay");
    }

    @Test
    void secondVoteInOneTermIsDetected() {
        VoteOncePerTerm check = new VoteOncePerTerm(report);
        check.voteSent(1, 5, 2, 5, 2);
        check.voteSent(1, 5, 2, 5, 2);
        check.voteSent(1, 6, 3, 6, 3);
        expectNothing();
        check.voteSent(1, 6, 2, 6, 2);
        expect("one vote a term");
    }

    @Test
    void voteSentBeforeItIsOnDiskIsDetected() {
        new VoteOncePerTerm(report).voteSent(1, 5, 2, 5, 0);
        expect("votes are durable");
    }

    @Test
    void voteLostInRestartIsDetected() {
        VoteOncePerTerm check = new VoteOncePerTerm(report);
        check.voteSent(1, 5, 2, 5, 2);
        check.started(new FakeCore(1, Role.FOLLOWER, 5, 2, 0, LogPosition.START, voters(1)));
        expectNothing();
        check.started(new FakeCore(1, Role.FOLLOWER, 5, 0, 0, LogPosition.START, voters(1)));
        expect("votes are durable");
    }

    @Test
    void activeConfigurationThatDiffersFromLogIsDetected() {
        committed.add(1, 1);
        ConfigurationSafetyCheck check = new ConfigurationSafetyCheck(report, committed);
        check.appended(new LogEntry(1, 1, LogEntryCodec.configuration(0, voters(1, 2, 3))));
        check.observe(core(1, Role.FOLLOWER, 1, 1, 1));
        expectNothing();
        check.observe(new FakeCore(2, Role.FOLLOWER, 1, 0, 1, new LogPosition(1, 1), Configuration.EMPTY));
        expect("configuration safety");
    }

    @Test
    void commandAppliedTwiceIsDetected() {
        committed.add(1, 1);
        StateMachineSafetyCheck check = new StateMachineSafetyCheck(report, committed);
        check.applied(0, at(1, 0), 7, 100);
        check.applied(0, at(1, 0), 7, 100);
        expectNothing();
        check.applied(1, at(1, 0), 7, 101);
        assertTrue(found.contains("state machine safety"), found::toString);
    }

    @Test
    void differentCommandAppliedAtSamePositionIsDetected() {
        committed.add(1, 1);
        StateMachineSafetyCheck check = new StateMachineSafetyCheck(report, committed);
        check.applied(0, at(1, 0), 7, 100);
        check.applied(0, at(1, 0), 8, 101);
        expect("state machine safety");
    }

    @Test
    void commandAppliedBeforeCommitIsDetected() {
        new StateMachineSafetyCheck(report, committed).applied(0, at(1, 0), 7, 100);
        expect("apply only what is committed");
    }

    @Test
    void snapshotWithWrongStateIsDetected() {
        committed.add(1, 1);
        StateMachineSafetyCheck check = new StateMachineSafetyCheck(report, committed);
        check.applied(0, at(1, 0), 7, 100);
        check.restored(1, 100);
        expectNothing();
        check.restored(1, 99);
        expect("state machine safety");
    }

    @Test
    void readOlderThanEarlierReplyIsDetected() {
        RealTimeOrderCheck check = new RealTimeOrderCheck(report);
        SimClientOperation write = done(1, 1, OperationType.SET, check.highestSeen(), at(4, 0), 1);
        check.answered(write);
        check.answered(done(2, 2, OperationType.GET, check.highestSeen(), at(4, 0), 1));
        expectNothing();
        check.answered(done(3, 2, OperationType.GET, check.highestSeen(), at(3, 0), 0));
        expect("linearizability");
    }

    @Test
    void staleReadIsAllowedAtLowConsistencyWithoutBound() {
        RealTimeOrderCheck check = new RealTimeOrderCheck(report);
        check.answered(done(1, 1, OperationType.SET, check.highestSeen(), at(4, 0), 1));
        check.answered(low(2, check.minPosition(Consistency.LOW, -1, 0), at(3, 0)));
        expectNothing();
    }

    @Test
    void readOlderThanItsStalenessBoundIsDetected() {
        RealTimeOrderCheck check = new RealTimeOrderCheck(report);
        SimClientOperation write = done(1, 1, OperationType.SET, 0, at(4, 0), 1);
        write.returned = 1000;
        check.answered(write);
        check.answered(low(2, check.minPosition(Consistency.LOW, 999, 0), at(3, 0)));
        expectNothing();
        check.answered(low(3, check.minPosition(Consistency.LOW, 1000, 0), at(3, 0)));
        expect("staleness");
    }

    @Test
    void readOlderThanItsMinIndexIsDetected() {
        RealTimeOrderCheck check = new RealTimeOrderCheck(report);
        check.answered(low(1, check.minPosition(Consistency.LOW, -1, 5), at(5, 2)));
        expectNothing();
        check.answered(low(2, check.minPosition(Consistency.LOW, -1, 5), at(4, 9)));
        expect("staleness");
    }

    @Test
    void unansweredWriteAppliedAfterLaterWriteOfItsConnectionIsDetected() {
        CommittedLog log = new CommittedLog();
        log.add(1, 1);
        StateMachineSafetyCheck applied = new StateMachineSafetyCheck(report, log);
        applied.applied(0, at(1, 0), 2, 1);
        applied.applied(1, at(1, 1), 1, 2);
        SimClientOperation unknown = new SimClientOperation(1, 1, OperationType.SET, 0, 0, Consistency.HIGH, 0);
        unknown.outcome = OperationOutcome.UNKNOWN;
        new ConnectionOrderCheck(report, applied)
                .check(List.of(unknown, done(2, 1, OperationType.SET, 0, at(1, 0), 2)));
        expect("order of a connection");
    }

    @Test
    void readThatSeesLaterWriteOfItsConnectionIsDetected() {
        StateMachineSafetyCheck applied = applied(1L);
        SimClientOperation read = done(2, 1, OperationType.GET, 0, at(1, 0), 1);
        SimClientOperation write = done(1, 1, OperationType.SET, 0, at(1, 0), 1);
        new ConnectionOrderCheck(report, applied).check(List.of(write, read));
        expectNothing();
        new ConnectionOrderCheck(report, applied).check(List.of(read, write));
        expect("order of a connection");
    }

    @Test
    void readThatMissesEarlierWriteOfItsConnectionIsDetected() {
        new ConnectionOrderCheck(report, applied(1L))
                .check(List.of(done(1, 1, OperationType.SET, 0, at(1, 0), 1), done(2, 1, OperationType.GET, 0, 0, 0)));
        expect("order of a connection");
    }

    @Test
    void lostAcknowledgedWriteAndAppliedRefusedWriteAreDetected() {
        SimClientOperation refused = new SimClientOperation(1, 1, OperationType.SET, 0, 0, Consistency.HIGH, 0);
        refused.outcome = OperationOutcome.REFUSED;
        new WriteOutcomeCheck(report, applied(1L)).check(List.of(refused));
        expect("refused writes are never applied");
        new WriteOutcomeCheck(report, applied(1L)).check(List.of(done(2, 1, OperationType.SET, 0, at(9, 0), 2)));
        expect("acknowledged writes are never lost");
    }

    @Test
    void replyWithWrongValueIsDetected() {
        StateMachineSafetyCheck applied = applied(1L);
        SimClientOperation write = done(1, 1, OperationType.SET, 0, at(1, 0), 1);
        new ReplyValueCheck(report, applied).check(List.of(write, done(2, 2, OperationType.GET, 0, at(1, 0), 1)));
        expectNothing();
        new ReplyValueCheck(report, applied).check(List.of(write, done(2, 2, OperationType.GET, 0, at(1, 0), 5)));
        expect("values");
    }

    private StateMachineSafetyCheck applied(long command) {
        CommittedLog log = new CommittedLog();
        log.add(1, 1);
        StateMachineSafetyCheck history = new StateMachineSafetyCheck(report, log);
        history.applied(0, at(1, 0), command, 1);
        return history;
    }

    private static SimClientOperation done(
            long id, int connection, OperationType kind, long floor, long position, long value) {
        SimClientOperation operation = new SimClientOperation(id, connection, kind, 0, 0, Consistency.HIGH, floor);
        operation.outcome = OperationOutcome.DONE;
        operation.position = position;
        operation.value = value;
        return operation;
    }

    private static SimClientOperation low(long id, long floor, long position) {
        SimClientOperation operation = new SimClientOperation(id, 2, OperationType.GET, 0, 0, Consistency.LOW, floor);
        operation.outcome = OperationOutcome.DONE;
        operation.position = position;
        return operation;
    }

    private static long at(long index, int ordinal) {
        return StateMachineSafetyCheck.position(index, ordinal);
    }

    private static LogEntry entry(long index, long term, String content) {
        return new LogEntry(index, term, content.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    private void expectNothing() {
        assertEquals(List.of(), found);
    }

    private void expect(String invariant) {
        assertEquals(List.of(invariant), found);
        found.clear();
    }
}
