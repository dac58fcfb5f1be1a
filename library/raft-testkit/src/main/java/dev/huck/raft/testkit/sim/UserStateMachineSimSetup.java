package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Machine;
import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The setup of a simulated cluster that runs a user's state machine.
 *
 * @param machines the suppliers of empty state machines: one for all nodes, or one for each node of the cluster
 * @param commands creates a client's next command, using only the given random numbers; null for no such clients
 * @param programs creates stateful client programs, also using only the given random numbers
 * @param stateEvery number of commands between comparisons of states; 0 to compare only at the end
 * @param comparesStates whether states are compared at all
 * @param notCompared the names of the fields and reads that a restore may change
 */
public record UserStateMachineSimSetup(
        List<? extends Supplier<? extends Machine>> machines,
        @Nullable Function<? super RandomGenerator, Command> commands,
        Function<? super RandomGenerator, ? extends List<? extends StormProgram>> programs,
        int stateEvery,
        boolean comparesStates,
        Set<String> notCompared) {

    /** Creates a setup without client programs. */
    UserStateMachineSimSetup(
            Supplier<? extends Machine> machines,
            Function<? super RandomGenerator, Command> commands,
            int stateEvery,
            boolean comparesStates) {
        this(List.of(machines), commands, random -> List.of(), stateEvery, comparesStates, Set.of());
    }

    Supplier<? extends Machine> machinesOf(SimHost host) {
        return machines.get(host.number() % machines.size());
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
                        profile -> {
                            if (machines.size() > 1 && !profile.hasGroups) {
                                profile.voters = machines.size();
                                profile.spares = 0;
                            }
                        },
                        trace)
                .run();
    }
}
