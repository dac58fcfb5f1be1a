package dev.huck.runtime.connection;

/** Who sends the commands of a {@link GroupChannel}. */
public enum ClientKind {
    /** A client of the cluster, also within the node's process. It waits for elections, and counts in the statistics. */
    EXTERNAL,
    /** The node itself, or a follower that forwards the commands of its client. */
    INTERNAL
}
