package dev.huck.raft.api;

/** How a follower or learner handles a command that only the leader can answer. */
public enum Redirect {
    /** Forwards the command to the leader and returns the leader's reply. */
    FORWARD,
    /** Answers {@code MOVED slot host:port}, which clients of Redis Cluster follow. */
    MOVED,
    /** Answers {@code TRY host:port} with the leader's address. */
    TRY,
    /**
     * Answers {@code READONLY}, for clients that ask a Redis Sentinel for the leader; every node acts as a Sentinel.
     */
    SENTINEL
}
