package dev.huck.raft.api;

/** How up to date a read must be. */
public enum Consistency {
    /**
     * Any node serves the read from committed data, which may be stale. Reads on one connection never go back in time.
     */
    LOW,
    /**
     * The leader serves the read under a lease that a quorum's heartbeat responses renew. Linearizable while the nodes'
     * clock rates differ by less than 10 % over an election timeout. The lease is rechecked after the read, so a leader
     * that was paused returns nothing stale.
     */
    MEDIUM,
    /**
     * The read is linearizable regardless of clocks: a quorum confirms the leader in a round that starts after the read
     * arrives.
     */
    HIGH
}
