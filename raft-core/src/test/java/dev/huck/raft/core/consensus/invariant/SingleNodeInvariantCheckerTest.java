package dev.huck.raft.core.consensus.invariant;

import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.ONE_TO_THREE;
import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.configurationAt;
import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.core;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member.VotingStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a node's own invariant checks report each violation, and do not report similar but legal behaviour. */
class SingleNodeInvariantCheckerTest {
    private final List<String> found = new ArrayList<>();
    private final SingleNodeInvariantChecker invariants =
            new SingleNodeInvariantChecker((invariant, message) -> found.add(invariant));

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
        Configuration without = configurationAt(2, VotingStatus.LEARNER);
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
    void commitIndexThatDecreasesOrPassesTheEndOfTheLogIsReported() {
        invariants.checkAfterSteps(core(Role.FOLLOWER, 3, 2, 3, 3));
        expect();
        invariants.checkAfterSteps(core(Role.FOLLOWER, 3, 1, 3, 3));
        expect("monotonic progress");
        invariants.checkAfterSteps(core(Role.FOLLOWER, 3, 2, 3));
        expect("monotonic progress");
    }

    @Test
    void leaderThatReplacesItsLastEntryIsReported() {
        invariants.checkAfterSteps(core(Role.LEADER, 3, 0, 2, 2));
        invariants.checkAfterSteps(core(Role.LEADER, 3, 0, 2, 2));
        expect();
        invariants.checkAfterSteps(core(Role.LEADER, 3, 0, 2, 3));
        expect("leader append-only");
    }

    @Test
    void leaderMayCompactItsLog() {
        invariants.checkAfterSteps(core(Role.LEADER, 3, 1, 3));
        invariants.checkAfterSteps(new FakeConsensusView(Role.LEADER, 3, 1, 2, new LogPosition(2, 3), ONE_TO_THREE));
        expect();
    }

    @Test
    void membershipChangeBeforeTheLeadersFirstCommitIsReported() {
        invariants.checkAfterSteps(core(Role.FOLLOWER, 2, 1, 2));
        invariants.checkAfterSteps(core(Role.LEADER, 3, 1, 2, 3));
        invariants.checkAfterSteps(leader(1, configurationAt(3, VotingStatus.VOTER), 2, 3, 3));
        expect("no change before an own entry");
    }

    @Test
    void membershipChangeBeforeThePreviousOneIsCommittedIsReported() {
        invariants.checkAfterSteps(core(Role.LEADER, 3, 1, 3));
        invariants.checkAfterSteps(leader(1, configurationAt(2, VotingStatus.VOTER), 3, 3));
        invariants.checkAfterSteps(leader(1, configurationAt(2, VotingStatus.VOTER), 3, 3));
        expect();
        invariants.checkAfterSteps(leader(1, configurationAt(3, VotingStatus.VOTER), 3, 3, 3));
        expect("one change at a time");
    }

    @Test
    void configurationFromAnEarlierTermIsNotAChangeByTheNewLeader() {
        invariants.checkAfterSteps(core(Role.FOLLOWER, 2, 0, 2));
        invariants.checkAfterSteps(leader(0, configurationAt(2, VotingStatus.VOTER), 2, 2, 3));
        expect();
    }

    @Test
    void outgoingLeaderMayLeadUntilTheFinalConfigurationIsCommitted() {
        invariants.checkAfterSteps(leader(2, configurationAt(2, VotingStatus.OUTGOING), 3, 3));
        Configuration without = ONE_TO_THREE.without(1).at(3);
        invariants.checkAfterSteps(leader(2, without, 3, 3, 3));
        expect();
        invariants.checkAfterSteps(leader(3, without, 3, 3, 3));
        expect("a removed leader goes");
    }

    /** Returns the leader of term 3. */
    private static FakeConsensusView leader(long commit, Configuration configuration, long... terms) {
        return new FakeConsensusView(Role.LEADER, 3, 1, commit, LogPosition.START, configuration, terms);
    }

    @Test
    void violationThrowsAssertionErrorByDefault() {
        SingleNodeInvariantChecker strict = new SingleNodeInvariantChecker(SingleNodeInvariantChecker.THROW);
        strict.checkAfterSteps(core(Role.FOLLOWER, 3, 0));
        assertThrows(AssertionError.class, () -> strict.checkAfterSteps(core(Role.FOLLOWER, 2, 0)));
    }
}
