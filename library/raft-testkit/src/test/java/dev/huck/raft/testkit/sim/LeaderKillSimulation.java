package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.profile.SimulationRunProfile;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A simulation run in which followers forward commands while one leader after the other is killed. No other faults are
 * injected.
 */
final class LeaderKillSimulation {
    private static final long MILLI = 1_000_000L;
    /** The time after which no more kills are scheduled, which is before the cluster is healed. */
    private static final long LAST = 18_000 * MILLI;

    private final Simulation simulation;
    private final List<String> unknown = new ArrayList<>();
    private int deaths;
    private SimWorld world;
    private SimulationRunProfile profile;
    private List<SimHost> hosts;

    LeaderKillSimulation(long seed) {
        simulation = new Simulation(
                SimulationRunSpec.of(seed).withFaults(Set.of()),
                new RaftNodeFactory(),
                (in, drawn, invariants, machines) -> {
                    world = in;
                    profile = drawn;
                    hosts = machines;
                    drawn.forward = true;
                    // A snapshot sent in place of entries would hide the outcome of their commands.
                    drawn.snapshotBytes = 1 << 24;
                    return new RegisterApplication(in, drawn, invariants, machines);
                },
                this::traced);
    }

    /** Whether a majority survives each kill, and all nodes speak the newest protocol. */
    boolean isSuitable() {
        return profile.voters > 2 && hosts.stream().allMatch(host -> host.machineMax() != 1);
    }

    /** Returns how many leaders died. */
    int run() {
        world.scheduleIn(8_000 * MILLI, SimEvent.EventType.CONTROL, 0, this::kill);
        SimulationResult outcome = simulation.run();
        assertNull(outcome.violation());
        assertEquals(List.of(), unknown);
        return deaths;
    }

    private void kill() {
        SimHost leader = simulation.cluster().leader();
        if (leader != null && simulation.cluster().crash(leader, false)) {
            deaths++;
            simulation.cluster().startIn(1_000 * MILLI, leader);
        }
        if (world.now() < LAST) {
            world.scheduleIn(3_000 * MILLI, SimEvent.EventType.CONTROL, 0, this::kill);
        }
    }

    private void traced(String line) {
        if (line.contains(" 'UNKNOWN ")) {
            unknown.add(line);
        }
    }
}
