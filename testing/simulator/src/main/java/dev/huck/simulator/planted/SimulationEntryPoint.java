package dev.huck.simulator.planted;

import dev.huck.raft.testkit.sim.Simulation;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes a simulation run, given in the format of {@link SimulationRunSpec#toString}, and returns the violated invariant,
 * followed by the faults that occurred. The signature uses only JDK types, so the class can be called after it was
 * loaded by another class loader.
 */
public final class SimulationEntryPoint implements BiFunction<String, @Nullable Consumer<String>, List<String>> {

    /** The first element of the result is the violated invariant, or an empty string if there is none. */
    @Override
    public List<String> apply(String spec, @Nullable Consumer<String> trace) {
        Simulation simulation = new Simulation(SimulationRunSpec.parse(spec), trace);
        String violation = simulation.run().violation();
        List<String> answer = new ArrayList<>(simulation.injectedFaults());
        answer.add(0, violation == null ? "" : violation);
        return answer;
    }
}
