package dev.huck.raft.testkit.sim.world;

/**
 * Thrown by an I/O operation during which the simulated process died. The process is marked as dead first, so the
 * node's exception handlers have no effect.
 */
@SuppressWarnings("serial")
final class SimulatedCrash extends Error {
    SimulatedCrash() {
        super("simulated crash", null, false, false);
    }
}
