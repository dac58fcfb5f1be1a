package dev.huck.raft.core.consensus.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.model.cluster.Configuration;
import dev.huck.raft.core.model.cluster.Member;
import dev.huck.raft.core.model.cluster.Member.SupportedVersions;
import dev.huck.raft.core.model.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a node's own invariant checks report each violation, and do not report similar but legal behaviour. */
class SingleNodeInvariantCheckerTest {
    private static final Configuration ONE_TO_THREE = configuration(1, VotingStatus.VOTER);

    private final List<String> found = new ArrayList<>();
    private final SingleNodeInvariantChecker invariants =
            new SingleNodeInvariantChecker((invariant, message) -> found.add(invariant));

    private record FakeConsensusView(
            Role role,
            long term,
            long vote,
            long commitIndex,
            LogPosition base,
            Configuration configuration,
            long... terms)
            implements ConsensusView {
        @Override
        public long storeId() {
            return 1;
        }

        @Override
        public LogPosition last() {
            return terms.length == 0 ? base : new LogPosition(base.index() + terms.length, terms[terms.length - 1]);
        }

        @Override
        public long termAt(long index) {
            if (index == base.index()) {
                return base.term();
            }
            return index < base.index() || index > last().index() ? 0 : terms[(int) (index - base.index() - 1)];
        }
    }

    private static Configuration configuration(long index, VotingStatus first) {
        return new Configuration(
                index,
                List.of(member(1, first), member(2, VotingStatus.VOTER), member(3, VotingStatus.VOTER)),
                Configuration.Settings.DEFAULT);
    }

    private static Member member(long store, VotingStatus voting) {
        return new Member(store, "n" + store, "h:" + store, voting, SupportedVersions.CURRENT);
    }

    private static FakeConsensusView core(Role role, long term, long commit, long... terms) {
        return new FakeConsensusView(role, term, 1, commit, LogPosition.START, ONE_TO_THREE, terms);
    }

    private void expect(String... expected) {
        assertEquals(List.of(expected), found);
        found.clear();
    }

    @Test
    void decreasingTermIsReported() {
        invariants.checkAfterSteps(core(Role.FOLLOWER, 3, 0));
        expect();
        invariants.checkAfterSteps(core(Role.FOLLOWER, 2, 0));
        expect("monotonic progress");
    }

    @Test
    void leaderThatOverwritesItsLogIsReported() {
        invariants.checkAfterSteps(core(Role.LEADER, 3, 0, 2, 3, 3));
        invariants.checkAfterSteps(core(Role.LEADER, 3, 0, 2, 3, 3, 3));
        expect();
        invariants.checkAfterSteps(core(Role.LEADER, 3, 0, 2, 3));
        expect("leader append-only");
    }

    @Test
    void followerMayOverwriteUncommittedEntries() {
        invariants.checkAfterSteps(core(Role.LEADER, 3, 1, 3, 3));
        invariants.truncated(core(Role.FOLLOWER, 4, 1, 3, 3), 2);
        invariants.checkAfterSteps(core(Role.FOLLOWER, 4, 1, 3, 4));
        expect();
    }

    @Test
    void truncationOfCommittedEntriesIsReported() {
        invariants.checkAfterSteps(core(Role.LEADER, 3, 2, 3, 3));
        invariants.truncated(core(Role.FOLLOWER, 4, 2, 3, 3), 3);
        expect();
        invariants.truncated(core(Role.FOLLOWER, 4, 2, 3, 3), 2);
        expect("committed entries stay");
    }

    @Test
    void voteThatChangesWithinATermIsReported() {
        invariants.checkAfterSteps(new FakeConsensusView(Role.FOLLOWER, 3, 0, 0, LogPosition.START, ONE_TO_THREE));
        invariants.checkAfterSteps(new FakeConsensusView(Role.FOLLOWER, 3, 2, 0, LogPosition.START, ONE_TO_THREE));
        invariants.checkAfterSteps(new FakeConsensusView(Role.FOLLOWER, 4, 0, 0, LogPosition.START, ONE_TO_THREE));
        invariants.checkAfterSteps(new FakeConsensusView(Role.FOLLOWER, 4, 3, 0, LogPosition.START, ONE_TO_THREE));
        expect();
        invariants.checkAfterSteps(new FakeConsensusView(Role.FOLLOWER, 4, 2, 0, LogPosition.START, ONE_TO_THREE));
        expect("one vote a term");
        invariants.checkAfterSteps(new FakeConsensusView(Role.FOLLOWER, 4, 0, 0, LogPosition.START, ONE_TO_THREE));
        expect("one vote a term");
    }

    @Test
    void leaderThatLacksACommittedEntryIsReported() {
        invariants.checkAfterSteps(core(Role.FOLLOWER, 3, 2, 3, 3));
        invariants.checkAfterSteps(core(Role.LEADER, 5, 2, 3, 3, 5));
        expect();
        SingleNodeInvariantChecker others =
                new SingleNodeInvariantChecker((invariant, message) -> found.add(invariant));
        others.checkAfterSteps(core(Role.FOLLOWER, 3, 2, 3, 3));
        others.checkAfterSteps(core(Role.LEADER, 5, 2, 3, 5));
        expect("leader completeness");
    }

    @Test
    void committingAnEarlierTermsEntryWithoutACurrentTermEntryIsReported() {
        invariants.checkAfterSteps(core(Role.LEADER, 5, 2, 3, 5));
        expect();
        SingleNodeInvariantChecker others =
                new SingleNodeInvariantChecker((invariant, message) -> found.add(invariant));
        others.checkAfterSteps(core(Role.LEADER, 5, 1, 3, 5));
        expect("commit by the own term");
    }

    @Test
    void removedLeaderThatKeepsLeadingIsReported() {
        Configuration without = configuration(2, VotingStatus.LEARNER);
        invariants.checkAfterSteps(new FakeConsensusView(Role.LEADER, 3, 1, 1, LogPosition.START, without, 3, 3));
        expect();
        invariants.checkAfterSteps(new FakeConsensusView(Role.LEADER, 3, 1, 2, LogPosition.START, without, 3, 3));
        expect("a removed leader goes");
    }

    @Test
    void entriesCoveredByAnInstalledSnapshotCountAsCommitted() {
        invariants.checkAfterSteps(core(Role.FOLLOWER, 3, 1, 3));
        invariants.checkAfterSteps(new FakeConsensusView(Role.FOLLOWER, 4, 0, 9, new LogPosition(9, 4), ONE_TO_THREE));
        invariants.checkAfterSteps(
                new FakeConsensusView(Role.FOLLOWER, 4, 0, 10, new LogPosition(9, 4), ONE_TO_THREE, 4, 4));
        expect();
        invariants.truncated(core(Role.FOLLOWER, 5, 10), 10);
        expect("committed entries stay");
    }

    @Test
    void violationThrowsAssertionErrorByDefault() {
        SingleNodeInvariantChecker strict = new SingleNodeInvariantChecker(SingleNodeInvariantChecker.THROW);
        strict.checkAfterSteps(core(Role.FOLLOWER, 3, 0));
        assertThrows(AssertionError.class, () -> strict.checkAfterSteps(core(Role.FOLLOWER, 2, 0)));
    }
}
