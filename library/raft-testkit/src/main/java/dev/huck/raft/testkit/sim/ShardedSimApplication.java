package dev.huck.raft.testkit.sim;

import dev.huck.raft.api.Consistency;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.testkit.check.DeterminismCheck;
import dev.huck.raft.testkit.sim.cluster.SimReplica;
import dev.huck.raft.testkit.sim.machine.DeterminismCheckingMachine;
import dev.huck.raft.testkit.sim.machine.RestoreCheck;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimNodeHandle;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The application of a sharded {@code Storm} test. The replicas of each shard are compared with each other. */
final class ShardedSimApplication extends UserStateMachineSimApplication {
    private final UserStateMachineSimSetup storm;
    private final SimWorld world;
    private final int shards;

    /** By the name of the shard's group. Never iterated. */
    private final Map<String, DeterminismCheck> agreements = new HashMap<>();

    private final List<ShardMachine> machines = new ArrayList<>();

    private record ShardMachine(SimReplica replica, DeterminismCheckingMachine machine, DeterminismCheck agreement) {}

    ShardedSimApplication(
            UserStateMachineSimSetup storm, SimWorld world, SimulationRunProfile profile, List<SimHost> hosts) {
        super(storm, world, profile, hosts);
        this.storm = storm;
        this.world = world;
        this.shards = 2 + world.random("shards").nextInt(3);
        profile.forward = true; // Shards require forwarding.
        if (profile.guaranteedConsistency(profile.consistency) == Consistency.LOW) {
            profile.consistency = Consistency.HIGH; // A program could not tell that its reads may be stale.
        }
    }

    @Override
    public void configure(SimProcess process, Options.Builder options) {
        options.shards(shards);
    }

    @Override
    public boolean mayDropGroups() {
        return false;
    }

    @Override
    public Machine replicaMachine(SimReplica replica, Supplier<? extends Machine> ofItsKind) {
        DeterminismCheck agreement =
                agreements.computeIfAbsent(replica.group(), group -> new DeterminismCheck(world::violated));
        DeterminismCheckingMachine machine = new DeterminismCheckingMachine(
                replica.toString(),
                storm.machinesOf(replica.host()),
                agreement,
                new RestoreCheck(storm.notCompared()),
                index -> replica.recordThread(),
                storm.comparesStates() ? storm.stateEvery() : 0);
        machines.removeIf(earlier -> !earlier.replica.isAlive());
        machines.add(new ShardMachine(replica, machine, agreement));
        return machine;
    }

    /** Asks the node, because the process's newest state machine may be one that only describes the commands. */
    @Override
    public boolean isUpToDate(SimProcess process) {
        SimNodeHandle node = process.node();
        return node != null
                && node.node().status().appliedIndex() == node.core().last().index();
    }

    @Override
    public void verify() {
        super.verify();
        for (ShardMachine each : machines) {
            if (storm.comparesStates() && each.replica.isAlive() && each.machine.position() == each.agreement.last()) {
                each.machine.compareState();
            }
        }
    }
}
