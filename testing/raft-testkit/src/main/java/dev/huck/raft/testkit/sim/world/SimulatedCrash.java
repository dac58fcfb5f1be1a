package dev.huck.raft.testkit.sim.world;

/**
 * Thrown by an I/O operation during which the process died. The process is marked as dead first, so whatever the node
 * does while it unwinds has no effect.
 */
@SuppressWarnings("serial")
final class SimulatedCrash extends Error {
    SimulatedCrash() {
        super("simulated crash", null, false, false);
    }
}
