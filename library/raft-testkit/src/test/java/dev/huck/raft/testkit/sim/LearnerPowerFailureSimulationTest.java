package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.runtime.coverage.CoverageMark;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Five voters and a learner lose power at durability {@code LOW}, and only the learner keeps the last entries. */
@Tag("ci")
class LearnerPowerFailureSimulationTest {
    private static final String CASE_MISSED = "the run no longer reaches its case; find another seed";

    private boolean isDiskEmptied;

    @Test
    void learnerTruncatesLostEntriesInItsLog() {
        assertTrue(run(8).marks().contains(CoverageMark.CONFLICTING_ENTRIES_TRUNCATED), CASE_MISSED);
        assertFalse(isDiskEmptied, CASE_MISSED);
    }

    @Test
    void learnerRejoinsIfItsSnapshotCoversLostEntries() {
        run(1054);
        assertTrue(isDiskEmptied, CASE_MISSED);
    }

    private SimulationResult run(long seed) {
        SimulationRunSpec spec =
                SimulationRunSpec.of(seed).withGroups(true).withFaults(Set.of()).withMillis(4500);
        Simulation simulation = new Simulation(
                spec,
                new RaftNodeFactory(),
                null,
                LearnerPowerFailureSimulationTest::adjust,
                line -> isDiskEmptied |= line.endsWith("gets an empty disk"));
        SimulationResult result = simulation.run();
        assertNull(result.violation());
        return result;
    }

    private static void adjust(SimulationRunProfile profile) {
        profile.voters = 6; // The cluster demotes one of them.
        profile.spares = 0;
        profile.durability = Durability.LOW;
        profile.thinkNanos = 30_000_000;
        profile.snapshotBytes = 100_000;
        profile.rate(SimFaultKind.SNAPSHOT, 300).rate(SimFaultKind.RACK_CUT, 1);
    }
}
