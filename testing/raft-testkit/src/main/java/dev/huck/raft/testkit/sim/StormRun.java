package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.sim.cluster.RaftNodes;
import dev.huck.raft.testkit.sim.profile.RunSpec;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster with a user's machine.
 *
 * @param machines creates machines
 * @param commands creates a client's next command, using only the given random numbers; null for no such clients
 * @param programs creates clients that decide for themselves, in the same way
 * @param stateEvery number of commands between comparisons of states; 0 to compare only at the end
 * @param comparesStates whether states are compared at all
 */
public record StormRun(
        Supplier<? extends Machine> machines,
        @Nullable Function<? super RandomGenerator, Command> commands,
        Function<? super RandomGenerator, ? extends List<? extends StormProgram>> programs,
        int stateEvery,
        boolean comparesStates) {

    /** A run without programs. */
    StormRun(
            Supplier<? extends Machine> machines,
            Function<? super RandomGenerator, Command> commands,
            int stateEvery,
            boolean comparesStates) {
        this(machines, commands, random -> List.of(), stateEvery, comparesStates);
    }

    /**
     * Runs it.
     *
     * @param spec the run
     * @param trace receives a readable transcript; null for none
     * @return the outcome
     */
    public Outcome run(RunSpec spec, @Nullable Consumer<String> trace) {
        return new Simulation(
                        spec,
                        new RaftNodes(),
                        (world, profile, invariants, hosts) -> new StormApplication(this, world, profile, hosts),
                        trace)
                .run();
    }
}
