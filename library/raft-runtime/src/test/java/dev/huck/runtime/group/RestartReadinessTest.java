package dev.huck.runtime.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.group.ReplicaReport.Condition;
import dev.huck.runtime.group.directory.ReplicaRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestartReadinessTest {
    private static final long ELECTION = 1_000;

    private final RestartReadiness readiness = new RestartReadiness(List.of("orders.7"), 0);

    private static List<ReplicaReport> replica(long number, ReplicaRecord.State state, Condition condition) {
        return List.of(
                new ReplicaReport("orders", new ReplicaRecord(number, "n1", state, 1), null, null, condition, ""));
    }

    private boolean passes(Condition condition, long now) {
        return readiness
                .check(replica(7, ReplicaRecord.State.VOTER, condition), true, now, ELECTION)
                .passed();
    }

    @Test
    void waitsUntilAReplicaHasCaughtUpAndNeverFailsAgain() {
        assertEquals(
                "not caught up since the start: orders",
                readiness
                        .check(replica(7, ReplicaRecord.State.VOTER, Condition.CATCHING_UP), true, 1, ELECTION)
                        .detail());
        assertTrue(passes(Condition.HEALTHY, 2));
        assertTrue(passes(Condition.CATCHING_UP, 3));
    }

    @Test
    void directoryThatMayLagProvesNothing() {
        assertFalse(readiness.check(List.of(), false, 1, ELECTION).passed());
        assertTrue(readiness.check(List.of(), true, 2, ELECTION).passed());
    }

    @Test
    void doesNotWaitForAFailingReplica() {
        assertTrue(passes(Condition.FAILING, 1));
    }

    @Test
    void waitsForALeaderOnlyForAFewElections() {
        long first = 50 * ELECTION;
        assertFalse(passes(Condition.NO_LEADER, first));
        assertFalse(passes(Condition.NO_LEADER, first + RestartReadiness.MAX_ELECTIONS * ELECTION));
        assertTrue(passes(Condition.NO_LEADER, first + RestartReadiness.MAX_ELECTIONS * ELECTION + 1));
    }

    @Test
    void givesUpAReplicaThatNeverCatchesUp() {
        assertFalse(passes(Condition.CATCHING_UP, RestartReadiness.MAX_WAIT_NANOS));
        assertTrue(passes(Condition.CATCHING_UP, RestartReadiness.MAX_WAIT_NANOS + 1));
    }

    @Test
    void doesNotWaitForAReplicaThatWasAddedAfterTheStart() {
        assertTrue(readiness
                .check(replica(8, ReplicaRecord.State.VOTER, Condition.CATCHING_UP), true, 1, ELECTION)
                .passed());
    }

    @Test
    void doesNotWaitForAReplicaThatDoesNotVote() {
        assertTrue(readiness
                .check(replica(7, ReplicaRecord.State.CLAIMED, Condition.CATCHING_UP), true, 1, ELECTION)
                .passed());
    }
}
