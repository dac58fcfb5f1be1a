package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.Node;
import dev.huck.raft.core.consensus.ConsensusMemoryUsage;
import dev.huck.raft.core.consensus.invariant.ConsensusView;
import dev.huck.raft.core.consensus.invariant.NodeMemoryView;

/** A running node, with access to the state of its consensus core. */
public interface SimNodeHandle {

    Node node();

    ConsensusView core();

    /** The core's memory use according to its own counters. */
    ConsensusMemoryUsage memoryUsage();

    /** The core's memory use, counted again from scratch. */
    ConsensusMemoryUsage recomputeMemoryUsage();

    /** Whether the core threw an exception in the middle of a step. */
    boolean isBroken();

    /** Whether the core gets no more events, and so keeps its last role. */
    boolean isStopped();

    /** The memory use of the node outside its core. */
    NodeMemoryView memory();

    /** Stops the node at once, as a real node stops when one of its tasks throws an exception. */
    void abort();

    /** Begins to stop the node as {@link Node#close} does, without waiting until it has stopped. */
    void stop();
}
