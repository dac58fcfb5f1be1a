package dev.huck.raft.testkit.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.invariant.CommittedLog;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.MembershipChangeCheck;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.cluster.Member.SupportedVersions;
import dev.huck.runtime.cluster.Member.VotingStatus;
import dev.huck.runtime.entry.LogEntryCodec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Shows that the check of each membership rule detects a violation of that rule. */
class MembershipRulesTest {
    private final List<String> found = new ArrayList<>();
    private final CommittedLog committed = new CommittedLog();
    private long durable = 100;
    private final MembershipChangeCheck rules = new MembershipChangeCheck((invariant, message) -> found.add(invariant));
    private final VoterCatchUpCheck caughtUp =
            new VoterCatchUpCheck((invariant, message) -> found.add(invariant), committed, store -> durable, 1_000);

    /** A fake core whose log entries have the current term, except for those before a given index. */
    private record FakeCore(Role role, long term, long own, long commitIndex, Configuration configuration)
            implements ConsensusView {
        @Override
        public long storeId() {
            return 1;
        }

        @Override
        public boolean isRecovering() {
            return false;
        }

        @Override
        public long vote() {
            return 0;
        }

        @Override
        public LogPosition last() {
            return new LogPosition(100, term);
        }

        @Override
        public LogPosition base() {
            return LogPosition.START;
        }

        @Override
        public long termAt(long index) {
            return index >= own ? term : term - 1;
        }
    }

    private static Configuration configuration(long index, VotingStatus first, VotingStatus second) {
        return new Configuration(
                index,
                List.of(
                        new Member(1, "n1", "h:1", first, SupportedVersions.CURRENT),
                        new Member(2, "n2", "h:2", second, SupportedVersions.CURRENT)),
                Configuration.Settings.DEFAULT);
    }

    private void expect(String... invariants) {
        assertEquals(List.of(invariants), found);
        found.clear();
    }

    @Test
    void removedLeaderThatKeepsLeadingIsDetected() {
        Configuration joint = configuration(10, VotingStatus.OUTGOING, VotingStatus.VOTER);
        Configuration without = joint.afterJoint().at(11);
        rules.observe(new FakeCore(Role.LEADER, 3, 5, 10, joint), joint);
        rules.observe(new FakeCore(Role.LEADER, 3, 5, 10, without), without);
        rules.observe(new FakeCore(Role.FOLLOWER, 3, 5, 11, without), without);
        expect();
        rules.observe(new FakeCore(Role.LEADER, 3, 5, 11, without), without);
        expect("a removed leader goes");
        Configuration demoted = configuration(12, VotingStatus.LEARNER, VotingStatus.VOTER);
        rules.observe(new FakeCore(Role.LEADER, 3, 5, 12, demoted), demoted);
        expect("a removed leader goes");
    }

    @Test
    void membershipChangeBeforeCommitInLeadersTermIsDetected() {
        Configuration before = configuration(4, VotingStatus.VOTER, VotingStatus.VOTER);
        Configuration after = configuration(10, VotingStatus.VOTER, VotingStatus.OUTGOING);
        rules.observe(new FakeCore(Role.LEADER, 3, 9, 9, after), before);
        rules.observe(new FakeCore(Role.FOLLOWER, 3, 9, 8, after), before);
        // The leader has inherited this configuration from an earlier term.
        rules.observe(new FakeCore(Role.LEADER, 3, 11, 8, after), before);
        expect();
        rules.observe(new FakeCore(Role.LEADER, 3, 9, 8, after), before);
        expect("no change before an own entry");
    }

    @Test
    void secondMembershipChangeBeforeFirstIsCommittedIsDetected() {
        Configuration before = configuration(9, VotingStatus.VOTER, VotingStatus.JOINING);
        Configuration after = configuration(10, VotingStatus.VOTER, VotingStatus.LEARNER);
        rules.observe(new FakeCore(Role.LEADER, 3, 5, 9, after), before);
        expect();
        rules.observe(new FakeCore(Role.LEADER, 3, 5, 8, after), before);
        expect("one change at a time");
    }

    @Test
    void promotedVoterLackingLongCommittedEntriesIsDetected() {
        Configuration before = configuration(5, VotingStatus.VOTER, VotingStatus.JOINING);
        Configuration after = configuration(10, VotingStatus.VOTER, VotingStatus.INCOMING);
        for (int i = 0; i < 8; i++) {
            committed.add(3, 3);
        }
        caughtUp.observe(0, new FakeCore(Role.LEADER, 3, 1, 8, before), before);
        durable = 7;
        caughtUp.observe(999, new FakeCore(Role.LEADER, 3, 1, 8, after), before);
        expect();
        committed.add(3, 3);
        caughtUp.observe(1_500, new FakeCore(Role.LEADER, 3, 1, 9, before), before);
        durable = 8;
        caughtUp.observe(2_000, new FakeCore(Role.LEADER, 3, 1, 9, after), before);
        expect();
        durable = 7;
        caughtUp.observe(2_000, new FakeCore(Role.LEADER, 3, 1, 9, after), before);
        expect("voters have caught up");
        caughtUp.observe(2_000, new FakeCore(Role.LEADER, 3, 1, 9, after), after);
        expect();
    }

    @Test
    void activeConfigurationWhoseEntryWasTruncatedIsDetected() {
        ConfigurationSafetyCheck check =
                new ConfigurationSafetyCheck((invariant, message) -> found.add(invariant), committed);
        Configuration gone = configuration(10, VotingStatus.VOTER, VotingStatus.VOTER);
        check.appended(new LogEntry(10, 2, LogEntryCodec.configuration(0, gone)));
        check.appended(new LogEntry(10, 3, LogEntryCodec.noop(0)));
        // The configuration entry has term 2, so the log still holds it.
        check.checkActiveIsInLog(new FakeCore(Role.FOLLOWER, 3, 11, 9, gone));
        expect();
        check.checkActiveIsInLog(new FakeCore(Role.FOLLOWER, 3, 10, 9, gone));
        expect("configuration safety");
        check.checkActiveIsInLog(
                new FakeCore(Role.FOLLOWER, 3, 200, 9, configuration(101, VotingStatus.VOTER, VotingStatus.VOTER)));
        expect("configuration safety");
    }
}
