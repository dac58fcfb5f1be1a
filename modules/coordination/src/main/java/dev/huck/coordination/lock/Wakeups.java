package dev.huck.coordination.lock;

/** Is told of changes that commands wait for. These commands then run again, and look at the state. */
interface Wakeups {
    /** A request was granted, or is over. */
    void changed(Claim claim, long request);

    /** An election has a leader. */
    void elected(Place place);

    /** All parties inside a double barrier have left. */
    void left(Place place);
}
