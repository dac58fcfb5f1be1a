package dev.huck.raft.api;

import java.time.Duration;
import java.util.List;

/**
 * The stream of changes that a state machine sends to servers outside the cluster, as a Redis master does. {@code INFO replication}
 * and {@code ROLE} then show this offset and these servers, and {@code WAIT} counts the servers.
 *
 * @param id the replication ID
 * @param offset the stream's length after the last applied write
 * @param followers the servers that are connected to this replica
 * @param requestAcknowledgements makes the servers report their offsets soon; must not block
 */
public record ReplicationInfo(String id, long offset, List<Follower> followers, Runnable requestAcknowledgements) {
    /**
     * Creates the description, with a copy of the list.
     *
     * @param id the replication ID
     * @param offset the stream's length after the last applied write
     * @param followers the servers that are connected to this replica
     * @param requestAcknowledgements makes the servers report their offsets soon; must not block
     */
    public ReplicationInfo {
        followers = List.copyOf(followers);
    }

    /**
     * A server that follows the stream.
     *
     * @param host its host
     * @param port the port at which it serves clients
     * @param offset the offset that it has last reported; 0 while it loads a dump
     * @param lag the time since that report
     */
    public record Follower(String host, int port, long offset, Duration lag) {}
}
