package dev.huck.raft.api.admin;

import java.time.Instant;

/**
 * An event in a node's history, as returned by {@link dev.huck.raft.api.Node#pastEvents}.
 *
 * @param number the event's sequence number since the node started, from 1
 * @param time when the event happened, by the node's clock
 * @param event the event
 */
public record PastEvent(long number, Instant time, NodeEvent event) {}
