package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.Node;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.NodeView;
import dev.huck.raft.core.consensus.Held;

/** A running node, with access to the state of its consensus core. */
public interface NodeHandle {

    Node node();

    CoreView core();

    /** The core's memory use according to its own counters. */
    Held held();

    /** The core's memory use, counted again from scratch. */
    Held heldAnew();

    /** Whether the core threw an exception in the middle of a step. */
    boolean isBroken();

    /** The memory use of the node outside its core. */
    NodeView memory();

    /** Begins to stop the node as {@link Node#close} does, without waiting until it has stopped. */
    void stop();
}
