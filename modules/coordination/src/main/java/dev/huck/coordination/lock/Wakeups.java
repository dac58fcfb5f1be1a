package dev.huck.coordination.lock;

/**
 * Is notified of the state changes that blocked commands wait for. Those commands then run again and check the state.
 */
interface Wakeups {
    /** Called when a request has been granted or has finished. */
    void changed(Claim claim, long request);

    /** Called when an election has a new leader. */
    void elected(Place place);

    /** Called when all parties have left a double barrier. */
    void left(Place place);
}
