package dev.huck.raft.api;

import java.time.Instant;
import java.util.List;

/**
 * An outage or a move of groups, as one node has observed it; see {@link Node#pastGroupEvents}.
 *
 * @param number the event's sequence number among the node's group events, from 1
 * @param time when the node observed the event, by its clock
 * @param type what has happened
 * @param groups the names of the groups to which it has happened
 * @param description a sentence for operators
 */
public record GroupEvent(long number, Instant time, Type type, List<String> groups, String description) {
    /** Makes an immutable copy of the list. */
    public GroupEvent {
        groups = List.copyOf(groups);
    }

    /** The types of event. Later versions may add types. */
    public enum Type {
        /** The groups have become {@linkplain ClusterHealth.Problem#UNAVAILABLE unavailable}. */
        UNAVAILABLE,
        /** The groups have a leader again after they were unavailable. */
        AVAILABLE,
        /** The group has finished a move to other nodes. */
        MOVED
    }
}
