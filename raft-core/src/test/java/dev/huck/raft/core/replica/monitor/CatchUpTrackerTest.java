package dev.huck.raft.core.replica.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Tests which index a node that has just started must apply before it serves clients. */
class CatchUpTrackerTest {
    private final CatchUpTracker tracker = new CatchUpTracker();

    @Test
    void followerWaitsForTheCommitIndexOfItsFirstLeader() {
        tracker.onAppendFromLeader(8, 216);
        tracker.onFirstCommitOfTerm(8, 150);
        assertEquals(216, tracker.catchUpIndex());
        tracker.onAppendFromLeader(9, 300);
        tracker.onFirstCommitOfTerm(9, 220);
        assertEquals(216, tracker.catchUpIndex());
    }

    @Test
    void newLeaderDoesNotWaitForLostEntriesThatADelayedMessageNames() {
        tracker.onAppendFromLeader(8, 216);
        tracker.onFirstCommitOfTerm(9, 204);
        assertEquals(204, tracker.catchUpIndex());
    }

    @Test
    void nodeStopsWaitingForEntriesThatTheClusterLosesMeanwhile() {
        tracker.onAppendFromLeader(8, 216);
        tracker.onFirstCommitOfTerm(8, 150);
        tracker.onFirstCommitOfTerm(9, 204);
        assertEquals(204, tracker.catchUpIndex());
    }
}
