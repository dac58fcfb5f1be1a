package dev.huck.simulator.planted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class FailingRunShrinkerTest {
    /** A fake run that fails if the faults {@code crash.2} and {@code pause.1} both happen, which takes two seconds. */
    private static List<String> fragile(SimulationRunSpec spec) {
        List<String> happened = new ArrayList<>(List.of(""));
        for (String one : List.of("crash.1", "crash.2", "pause.1", "partition.1", "crash.3", "pause.2")) {
            SimFaultKind kind = SimFaultKind.of(one.substring(0, one.indexOf('.')));
            int number = Integer.parseInt(one.substring(one.indexOf('.') + 1));
            boolean inTime = spec.millis() == 0 || spec.millis() >= 1_000L * number;
            if (spec.faults().contains(kind) && spec.happens(kind, number) && inTime) {
                happened.add(one);
            }
        }
        if (happened.contains("crash.2") && happened.contains("pause.1")) {
            happened.set(0, "broken");
        }
        return happened;
    }

    @Test
    void shrunkRunKeepsOnlyTheFaultsThatTheFailureNeeds() {
        FailingRunShrinker shrinker =
                new FailingRunShrinker(SimulationRunSpec.of(7), FailingRunShrinkerTest::fragile, line -> {});
        SimulationRunSpec smallest = shrinker.shrink();
        assertEquals(EnumSet.of(SimFaultKind.CRASH, SimFaultKind.PAUSE), smallest.faults());
        assertEquals(Set.of("crash.2", "pause.1"), smallest.only());
        assertTrue(smallest.millis() >= 2_000 && smallest.millis() < 3_000, smallest::toString);
        assertEquals("broken", shrinker.violation());
    }

    @Test
    void passingRunCannotBeShrunk() {
        assertThrows(
                IllegalArgumentException.class,
                () -> new FailingRunShrinker(SimulationRunSpec.of(7), spec -> List.of(""), line -> {}));
    }

    @Test
    void plantedBugShrinksToAShortRunThatStillFails() throws IOException {
        PlantedBugRunner planted = new PlantedBugRunner(Path.of(System.getProperty("huck.home")), 1, System.out);
        PlantedBugRunner.PatchedSimulator bug = planted.plant("truncate-on-match");
        SimulationRunSpec failing = SimulationRunSpec.of(1)
                .withFaults(EnumSet.of(SimFaultKind.DUPLICATE, SimFaultKind.REORDER, SimFaultKind.DRIFT))
                .withMillis(4_000);
        FailingRunShrinker shrinker = new FailingRunShrinker(failing, spec -> bug.run(spec, null), line -> {});
        SimulationRunSpec smallest = shrinker.shrink();
        List<String> after = new ArrayList<>();
        // The printed command line is enough to reproduce the failure.
        assertFalse(bug.run(SimulationRunSpec.parse(smallest.toString()), after::add)
                .get(0)
                .isEmpty());
        assertTrue(smallest.faults().size() < failing.faults().size(), smallest::toString);
        assertEquals(
                "", new SimulationEntryPoint().apply(smallest.toString(), null).get(0));
    }
}
