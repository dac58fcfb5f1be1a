package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The setup of a simulated cluster that runs a user's state machine.
 *
 * @param machines creates empty state machines
 * @param commands creates a client's next command, using only the given random numbers; null for no such clients
 * @param programs creates stateful client programs, also using only the given random numbers
 * @param stateEvery number of commands between comparisons of states; 0 to compare only at the end
 * @param comparesStates whether states are compared at all
 */
public record UserStateMachineSimSetup(
        Supplier<? extends Machine> machines,
        @Nullable Function<? super RandomGenerator, Command> commands,
        Function<? super RandomGenerator, ? extends List<? extends StormProgram>> programs,
        int stateEvery,
        boolean comparesStates) {

    /** Creates a setup without client programs. */
    UserStateMachineSimSetup(
            Supplier<? extends Machine> machines,
            Function<? super RandomGenerator, Command> commands,
            int stateEvery,
            boolean comparesStates) {
        this(machines, commands, random -> List.of(), stateEvery, comparesStates);
    }

    /**
     * Runs one simulation with this setup. In a run with groups, the groups are shards.
     *
     * @param trace receives a readable transcript; null for none
     */
    public SimulationResult run(SimulationRunSpec spec, @Nullable Consumer<String> trace) {
        // A user's state machine decides for itself where its state is.
        return new Simulation(
                        spec.without(SimFaultKind.DISK_STATE),
                        new RaftNodeFactory(),
                        (world, profile, invariants, hosts) -> profile.hasGroups
                                ? new ShardedSimApplication(this, world, profile, hosts)
                                : new UserStateMachineSimApplication(this, world, profile, hosts),
                        trace)
                .run();
    }
}
