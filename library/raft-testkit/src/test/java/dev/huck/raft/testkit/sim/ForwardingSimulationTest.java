package dev.huck.raft.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.sim.profile.SimFaultKind;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates followers that forward commands to the leader. Other systems have had three kinds of bugs here: a command
 * applied twice, a reply given to another command, and a refusal of a command that was appended. Every simulation
 * checks all replies for these three bugs; this test selects runs with forwarding.
 */
@Tag("ci")
class ForwardingSimulationTest {
    private static final int RUNS = 5;
    private static final int TRIED = 40;

    private static void run(Set<SimFaultKind> faults, long from) {
        int forwarding = 0;
        for (long seed = from; forwarding < RUNS; seed++) {
            SimulationRunSpec run =
                    SimulationRunSpec.of(seed).withFaults(faults).withMillis(5_000);
            boolean[] forwards = {false};
            SimulationResult outcome =
                    new Simulation(run, line -> forwards[0] |= line.contains("commands are forwarded")).run();
            assertNull(outcome.violation(), () -> run + ": " + outcome.violation());
            forwarding += forwards[0] ? 1 : 0;
            assertTrue(seed < from + TRIED, "too few runs forward");
        }
    }

    @Test
    void forwardedCommandGetsItsOwnReplyAndAppliesOnceDespiteNetworkFaults() {
        run(
                EnumSet.of(
                        SimFaultKind.LOSS,
                        SimFaultKind.DUPLICATE,
                        SimFaultKind.REORDER,
                        SimFaultKind.REPLAY,
                        SimFaultKind.DELAY,
                        SimFaultKind.PARTITION),
                1);
    }

    @Test
    void forwardedCommandIsRefusedOnlyIfNeverAppendedDespiteLeaderChanges() {
        run(EnumSet.of(SimFaultKind.TRANSFER, SimFaultKind.GHOSTS, SimFaultKind.PAUSE, SimFaultKind.RESTART), 1_000);
    }

    /** A follower finds in the log the outcome of a forwarded write whose leader died before replying. */
    @Test
    void forwardedWriteHasKnownOutcomeAfterLeaderIsKilled() {
        int known = 0;
        int runs = 0;
        for (long seed = 1; runs < RUNS; seed++) {
            LeaderKillSimulation killed = new LeaderKillSimulation(seed);
            if (killed.isSuitable()) {
                runs++;
                known += killed.run();
            }
        }
        assertTrue(known > 0, "no leader died with a forwarded write");
    }
}
