package dev.huck.runtime.engine;

/**
 * Exposes the memory accounting of one client connection to invariant checks, which read it between two events of the
 * node.
 */
public interface ConnectionMemoryView {

    /** Returns the bytes held by the connection's commands and buffered replies, according to the running counter. */
    long heldBytes();

    /** Returns the same number as {@link #heldBytes}, recomputed from the pending operations. */
    long recomputeHeldBytes();
}
