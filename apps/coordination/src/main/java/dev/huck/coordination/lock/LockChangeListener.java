package dev.huck.coordination.lock;

/**
 * Is notified of the state changes that blocked commands wait for. Those commands then run again and check the state.
 */
interface LockChangeListener {
    /** Called when a request has been granted or has finished. */
    void changed(LockClaim claim, long request);

    /** Called when an election has a new leader. */
    void elected(SynchronizationPrimitive primitive);

    /** Called when all parties have left a double barrier. */
    void left(SynchronizationPrimitive primitive);
}
