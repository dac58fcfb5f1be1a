package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a few clusters with several groups; {@code bin/huck-sim --groups} runs many more. */
@Tag("long")
class GroupSimulationTest {
    private static final int SEEDS = 30;
    private static final List<SimulationResult> OUTCOMES = new ArrayList<>();
    private static final Set<SimFaultKind> KINDS = EnumSet.noneOf(SimFaultKind.class);

    private static Simulation simulation(long seed) {
        return new Simulation(SimulationRunSpec.of(seed).withGroups(true), null);
    }

    @BeforeAll
    static void run() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Simulation simulation = simulation(seed);
            OUTCOMES.add(simulation.run());
            KINDS.addAll(simulation.kinds());
        }
    }

    @Test
    void everyInvariantHolds() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            assertNull(OUTCOMES.get(seed - 1).violation(), "bin/huck-sim --groups --trace --seed " + seed);
        }
    }

    @Test
    void everyKindOfChangeCompletesAndCommandsAreRelayed() {
        Set<String> missing = new TreeSet<>(List.of(
                "completed cancel",
                "completed create",
                "completed drain",
                "completed drop",
                "completed place",
                "completed rebalance",
                "folders lost",
                "local commands",
                "relayed commands",
                "replicas moved away",
                "replicas of dropped groups deleted"));
        OUTCOMES.forEach(outcome -> missing.removeAll(outcome.counts().keySet()));
        assertEquals(Set.of(), missing);
    }

    @Test
    void everyKindOfFaultForGroupsOccurs() {
        Set<SimFaultKind> missing = EnumSet.complementOf(EnumSet.copyOf(KINDS));
        missing.removeIf(kind -> kind.occursIn(false));
        assertEquals(Set.of(), missing);
    }

    @Test
    void sameSeedGivesTheSameEvents() {
        for (int seed = 1; seed <= 5; seed++) {
            assertEquals(OUTCOMES.get(seed - 1), simulation(seed).run());
        }
    }

    @Test
    void specKeepsItsGroupsAsText() {
        SimulationRunSpec spec = SimulationRunSpec.of(7).withGroups(true).withMillis(100);
        assertEquals(spec, SimulationRunSpec.parse(spec.toString()));
    }
}
