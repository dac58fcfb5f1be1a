package dev.huck.raft.api;

/**
 * When a node acknowledges a log entry. Terms, votes, configurations and snapshot markers are synced to disk at every
 * level.
 */
public enum Durability {
    /**
     * A node acknowledges an entry once it is written, before it is synced. The operating system decides when to flush
     * the entry; the node syncs every ten seconds.
     */
    LOW,
    /** A node acknowledges an entry once it is written, before it is synced. The node syncs at least every second. */
    MEDIUM,
    /**
     * A node acknowledges an entry once it is synced. No acknowledged write is lost unless a majority loses its disks.
     */
    HIGH
}
