package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.sim.cluster.RaftNodeFactory;
import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.raft.testkit.sim.world.IoCrashInjector;
import dev.huck.raft.testkit.sim.world.SimDisk;
import dev.huck.raft.testkit.sim.world.SimEvent;
import dev.huck.raft.testkit.sim.world.SimHost;
import dev.huck.raft.testkit.sim.world.SimIoModel;
import dev.huck.raft.testkit.sim.world.SimProcess;
import dev.huck.raft.testkit.sim.world.SimWorld;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A data directory is copied while its node runs, and a second node is started from the copy: the original stays a
 * member, and the copy is refused.
 */
@Tag("ci")
class CopiedDataDirectoryTest {
    private static final long MILLI = 1_000_000L;
    private static final int RUNS = 4;

    /** The moment at which the directory is copied. */
    enum CopyMoment {
        /**
         * No peer has heard of the node's current incarnation yet, so both the original and the copy continue with that
         * incarnation.
         */
        JUST_AFTER_A_START,
        /** The copy's incarnation number is one higher than the original's. */
        LATER
    }

    /** One simulation run in which a data directory is copied. */
    private static final class CopyScenario {
        private final long seed;
        private final CopyMoment moment;
        private final Simulation simulation;
        private final List<String> trace = new ArrayList<>();
        private SimWorld world;
        private List<SimHost> hosts;
        private SimHost original;
        private SimHost copy;
        /** Whether the run has a spare host, which runs no node, to hold the copy. */
        private boolean hasSpareHost;

        private NodeRecord copied;

        CopyScenario(long seed, CopyMoment moment) {
            this.seed = seed;
            this.moment = moment;
            Set<SimFaultKind> faults =
                    EnumSet.of(SimFaultKind.DELAY, SimFaultKind.DUPLICATE, SimFaultKind.REORDER, SimFaultKind.DRIFT);
            simulation = new Simulation(
                    SimulationRunSpec.of(seed).withFaults(faults),
                    new RaftNodeFactory(),
                    (in, profile, invariants, machines) -> {
                        world = in;
                        hosts = machines;
                        hasSpareHost = profile.voters > 2 && profile.spares > 0;
                        return new RegisterApplication(in, profile, invariants, machines);
                    },
                    trace::add);
        }

        SimulationResult run() {
            copy = hosts.get(hosts.size() - 1);
            world.scheduleIn(8_000 * MILLI, SimEvent.EventType.CONTROL, 0, this::choose);
            return simulation.run();
        }

        /** Chooses the node to copy, which is the leader in every second run. */
        private void choose() {
            SimHost leader = simulation.cluster().leader();
            original = leader == null || seed % 2 == 0 ? hosts.get(1) : leader;
            if (moment == CopyMoment.LATER) {
                copy();
                return;
            }
            assertTrue(simulation.cluster().crash(original, false));
            simulation.cluster().startIn(0, original);
            world.scheduleIn(1, SimEvent.EventType.CONTROL, 0, this::copyOnceItRuns);
        }

        private void copyOnceItRuns() {
            SimProcess process = original.process();
            if (process == null || process.core() == null) {
                world.scheduleIn(10_000, SimEvent.EventType.CONTROL, 0, this::copyOnceItRuns);
            } else {
                copy();
            }
        }

        private void copy() {
            copied = record(original.disk());
            copy.copyDisks(original);
            world.trace(copy.number(), "is a copy of n" + (original.number() + 1));
            copy.lost(false);
            simulation.cluster().startIn(300 * MILLI, copy);
        }

        private static NodeRecord record(SimDisk disk) {
            try (NodeFile file = NodeFile.open(disk.copy().mount(new IoCrashInjector(() -> {}), SimIoModel.NONE))) {
                return Objects.requireNonNull(file.record());
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(CopyMoment.class)
    void originalNodeStaysAndNodeStartedFromCopyShutsDown(CopyMoment moment) {
        int runs = 0;
        int unheard = 0;
        for (long seed = 1; runs < RUNS; seed++) {
            CopyScenario run = new CopyScenario(seed, moment);
            if (!run.hasSpareHost) {
                continue;
            }
            runs++;
            SimulationResult outcome = run.run();
            assertNull(outcome.violation(), "seed " + seed);
            assertNotNull(run.copied, "seed " + seed);
            unheard += run.copied.heard() ? 0 : 1;
            String givesUp = "n" + (run.copy.number() + 1) + "  gives up: it is an old copy";
            assertEquals(
                    1, run.trace.stream().filter(line -> line.endsWith(givesUp)).count(), "seed " + seed);
        }
        assertEquals(moment == CopyMoment.LATER ? 0 : RUNS, unheard);
    }
}
