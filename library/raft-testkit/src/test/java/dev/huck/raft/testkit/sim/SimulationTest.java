package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs real nodes in the simulator for a few seeds in every build; {@code bin/huck-sim} runs many more seeds. */
class SimulationTest {
    private static final int SEEDS = 20;
    private static final List<SimulationResult> OUTCOMES = new ArrayList<>();

    /** Each simulation runs on a single thread, so running several in parallel does not change their results. */
    @BeforeAll
    static void run() {
        LongStream.rangeClosed(1, SEEDS)
                .parallel()
                .mapToObj(seed -> new Simulation(SimulationRunSpec.of(seed), null).run())
                .forEachOrdered(OUTCOMES::add);
    }

    @Test
    void everyInvariantHolds() {
        List<String> broken = new ArrayList<>();
        for (int i = 0; i < SEEDS; i++) {
            String violation = OUTCOMES.get(i).violation();
            if (violation != null) {
                broken.add(violation + "\n    again: bin/huck-sim --seed " + (i + 1) + " --trace");
            }
        }
        assertTrue(broken.isEmpty(), () -> String.join("\n", broken));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void everyInvariantHoldsWithSeveralGroups(long seed) {
        SimulationRunSpec spec = SimulationRunSpec.of(seed).withGroups(true);
        assertNull(new Simulation(spec, null).run().violation(), () -> "again: bin/huck-sim " + spec + " --trace");
    }

    @Test
    void runsHaveEnoughEventsElectionsOperationsAndDataLoss() {
        assertTrue(median(SimulationResult::events) >= 20_000, () -> "events " + median(SimulationResult::events));
        assertTrue(median(SimulationResult::leaders) >= 2, () -> "leaders " + median(SimulationResult::leaders));
        assertTrue(
                median(SimulationResult::operations) >= 200,
                () -> "operations " + median(SimulationResult::operations));
        assertTrue(
                median(SimulationResult::losses) >= 1,
                () -> "crashes that lost writes " + median(SimulationResult::losses));
    }

    private static long median(ToLongFunction<SimulationResult> figure) {
        long[] sorted = OUTCOMES.stream().mapToLong(figure).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 7})
    void sameSeedGivesTheSameEvents(long seed) {
        SimulationResult first = OUTCOMES.get((int) seed - 1);
        assertEquals(first, new Simulation(SimulationRunSpec.of(seed), null).run());
    }

    @Test
    void tracingARunDoesNotChangeIt() {
        List<String> lines = new ArrayList<>();
        assertEquals(OUTCOMES.get(2), new Simulation(SimulationRunSpec.of(3), lines::add).run());
        assertTrue(lines.size() > 1_000, () -> "lines " + lines.size());
    }

    @Test
    void stateOnDiskIsCommittedButNeverWrittenOutWhileNoNodeLags() {
        List<String> lines = new ArrayList<>();
        SimulationRunSpec spec = SimulationRunSpec.parse("--seed 7 --faults disk-state --millis 10000");
        assertNull(new Simulation(spec, lines::add).run().violation());
        // Nodes may lag during the outage of a minority, which follows the healing.
        List<String> calm = lines.stream()
                .takeWhile(line -> !line.contains("everything is healed"))
                .toList();
        assertTrue(
                calm.stream().filter(line -> line.contains("commits its state")).count() > 20);
        assertEquals(
                List.of(),
                calm.stream().filter(line -> line.contains("checkpoint")).toList());
    }

    @Test
    void differentSeedsGiveDifferentEvents() {
        long[] hashes =
                OUTCOMES.stream().mapToLong(SimulationResult::hash).distinct().toArray();
        assertEquals(SEEDS, hashes.length, () -> Arrays.toString(hashes));
        assertNotEquals(0, hashes[0]);
    }
}
