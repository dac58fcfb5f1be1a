package dev.huck.raft.core.consensus.invariant;

import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.ONE_TO_THREE;
import static dev.huck.raft.core.consensus.invariant.FakeConsensusView.core;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.spi.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the checks of votes and leaders, which see all nodes of a cluster and their restarts. */
class ElectionChecksTest {
    private final List<String> found = new ArrayList<>();
    private final InvariantViolationReporter report = (invariant, message) -> found.add(invariant);
    private final VoteOncePerTerm votes = new VoteOncePerTerm(report);

    private static FakeConsensusView voter(long term, long vote) {
        return new FakeConsensusView(Role.FOLLOWER, term, vote, 0, LogPosition.START, ONE_TO_THREE);
    }

    private static FakeConsensusView leader(long store, long term) {
        return new FakeConsensusView(store, Role.LEADER, term, store, 0, LogPosition.START, ONE_TO_THREE, new long[0]);
    }

    @Test
    void secondLeaderOfATermIsReported() {
        ElectionSafety elections = new ElectionSafety(report);
        assertFalse(elections.observe(core(Role.CANDIDATE, 2, 0)));
        assertTrue(elections.observe(leader(1, 2)));
        assertFalse(elections.observe(leader(1, 2)), "the leader is not new");
        assertTrue(elections.observe(leader(2, 3)));
        assertEquals(List.of(), found);
        elections.observe(leader(3, 2));
        assertEquals(List.of("election safety"), found);
        assertEquals(2, elections.leaders());
    }

    @Test
    void voteMayBeRepeatedButNotSentToASecondCandidate() {
        votes.voteSent(1, 5, 2, 5, 2);
        votes.voteSent(1, 5, 2, 5, 2);
        votes.voteSent(2, 5, 3, 5, 3);
        assertEquals(List.of(), found);
        votes.voteSent(1, 5, 3, 5, 3);
        votes.started(voter(5, 2));
        assertEquals(List.of("one vote a term"), found, "the first vote is the one to remember");
    }

    @ParameterizedTest
    @CsvSource({"4, 2, false", "5, 0, false", "5, 3, false", "5, 2, true", "6, 0, true"})
    void voteMayBeSentOnlyAfterItOrALaterTermIsOnDisk(long durableTerm, long durableVote, boolean isLegal) {
        votes.voteSent(1, 5, 2, durableTerm, durableVote);
        assertEquals(isLegal ? List.of() : List.of("votes are durable"), found);
    }

    @ParameterizedTest
    @CsvSource({"4, 2, false", "5, 0, false", "5, 3, false", "5, 2, true", "6, 0, true"})
    void restartedNodeMustKnowTheNewestVoteThatItSent(long term, long vote, boolean isLegal) {
        votes.voteSent(1, 3, 3, 3, 3);
        votes.voteSent(1, 5, 2, 5, 2);
        votes.voteSent(1, 4, 3, 5, 2);
        votes.started(voter(term, vote));
        assertEquals(isLegal ? List.of() : List.of("votes are durable"), found);
    }

    @Test
    void nodeThatNeverVotedMayStartInAnyTerm() {
        votes.started(voter(0, 0));
        assertEquals(List.of(), found);
    }

    @Test
    void viewThatOmitsTheOptionalStateHasAnIntactLogAndNoLease() {
        ConsensusView view = core(Role.LEADER, 2, 0, 1, 2);
        assertEquals(view.last(), view.position());
        assertFalse(view.isRecovering());
        assertFalse(view.hasLease(view.now()));
    }
}
