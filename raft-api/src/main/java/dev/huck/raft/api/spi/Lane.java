package dev.huck.raft.api.spi;

/**
 * The priority of a frame to a peer, highest first. A full lane must not delay the lanes of higher priority.
 *
 * <p>Each lane's queue is bounded in bytes, so that an unresponsive peer costs little memory. Frames that do not fit
 * are dropped, but an empty lane takes a frame of any length. The engine sends up to about 8 MiB of entries to a peer
 * before it waits for acknowledgements, and as much of a snapshot. A smaller lane drops frames that must then be
 * resent. The other groups of a node share the lanes, each with a smaller window.
 */
public enum Lane {
    /** The lane for votes, heartbeats and responses, which are small and urgent. */
    CONTROL,
    /** The lane for log entries. */
    APPEND,
    /** The lane for snapshot chunks. */
    SNAPSHOT
}
