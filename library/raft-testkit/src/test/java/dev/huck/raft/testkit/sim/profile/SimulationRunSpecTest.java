package dev.huck.raft.testkit.sim.profile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.sim.Simulation;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimulationRunSpecTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--seed 42",
                "--seed -3 --faults none",
                "--seed 1 --faults loss,crash --millis 2500",
                "--seed 9 --faults crash --millis 1 --only crash.1,crash.12",
                "--seed 9 --only none"
            })
    void runSpecRoundTripsThroughItsTextFormat(String line) {
        assertEquals(line, SimulationRunSpec.parse(line).toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "--faults crash", "--seed", "--seed 1 --faults krash", "--seed 1 --only crash", "--sed 1"})
    void invalidRunSpecIsRejected(String line) {
        assertThrows(IllegalArgumentException.class, () -> SimulationRunSpec.parse(line));
    }

    @Test
    @Tag("ci")
    void excludedKindsOfFaultsAreNotInjected() {
        Simulation quiet = new Simulation(SimulationRunSpec.of(5).withFaults(Set.of()), null);
        quiet.run();
        assertEquals(List.of(), quiet.injectedFaults());
        Simulation some = new Simulation(SimulationRunSpec.of(5).withFaults(EnumSet.of(SimFaultKind.CRASH)), null);
        some.run();
        assertTrue(
                some.injectedFaults().stream().allMatch(one -> one.startsWith("crash.")),
                some.injectedFaults()::toString);
        assertNotEquals(List.of(), some.injectedFaults());
    }

    @Test
    @Tag("ci")
    void omittingSomeFaultsDoesNotChangeTheOtherFaults() {
        Simulation all = new Simulation(SimulationRunSpec.of(5), null);
        all.run();
        List<String> kept = all.injectedFaults().subList(0, all.injectedFaults().size() / 2);
        Simulation some = new Simulation(SimulationRunSpec.of(5).withOnly(Set.copyOf(kept)), null);
        some.run();
        assertEquals(kept, some.injectedFaults());
    }

    @Test
    void minusSignExcludesAKindOfFault() {
        assertEquals(
                SimulationRunSpec.of(1).without(SimFaultKind.DISK_STATE),
                SimulationRunSpec.parse("--seed 1 --faults all,-disk-state"));
    }
}
