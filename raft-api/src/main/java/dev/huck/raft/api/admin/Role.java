package dev.huck.raft.api.admin;

/** A node's current role in its cluster. */
public enum Role {
    /** The node follows the leader, or waits for a leader to be elected. */
    FOLLOWER,
    /** The node is a candidate in an election. */
    CANDIDATE,
    /** The node is the leader. */
    LEADER,
    /** The node receives the log but does not vote. */
    LEARNER,
    /** The node has stopped. */
    SHUTDOWN
}
