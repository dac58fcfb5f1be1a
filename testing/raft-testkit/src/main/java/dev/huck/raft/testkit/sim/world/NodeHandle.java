package dev.huck.raft.testkit.sim.world;

import dev.huck.raft.api.Node;
import dev.huck.raft.core.check.CoreView;
import dev.huck.raft.core.check.NodeView;
import dev.huck.raft.core.consensus.Held;

/** A running node, with access to its core's state. */
public interface NodeHandle {

    Node node();

    CoreView core();

    /** The core's memory use by its own count. */
    Held held();

    /** The core's memory use, counted again from scratch. */
    Held heldAnew();

    /** Whether the core threw an exception in the middle of a step. */
    boolean isBroken();

    /** The memory use of the node outside its core. */
    NodeView memory();

    /** Starts to stop the node like {@link Node#close}, without waiting for the end. */
    void stop();
}
