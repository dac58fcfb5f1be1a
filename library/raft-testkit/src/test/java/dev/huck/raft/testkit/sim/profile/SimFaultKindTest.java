package dev.huck.raft.testkit.sim.profile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.testkit.sim.Simulation;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the simulator really injects every kind of fault, because a fault that never happens finds no bugs. */
@Tag("long")
class SimFaultKindTest {
    private static final int SEEDS = 250;

    @Test
    void everyKindOfFaultOccursWithinAFewHundredSeeds() {
        Set<SimFaultKind> missing = EnumSet.allOf(SimFaultKind.class);
        missing.removeIf(kind -> !kind.occursIn(false));
        for (int seed = 1; seed <= SEEDS && !missing.isEmpty(); seed++) {
            Simulation run = new Simulation(SimulationRunSpec.of(seed), null);
            run.run();
            missing.removeAll(run.kinds());
        }
        assertEquals(Set.of(), missing);
    }
}
