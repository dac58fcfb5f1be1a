package dev.huck.raft.api;

import dev.huck.raft.api.admin.NodeProblem;
import java.time.Instant;

/**
 * The beginning or the end of a {@link NodeProblem} or of a zone's outage, as one node has observed it; see
 * {@link Node#pastProblemEvents}.
 *
 * @param number the event's sequence number among the node's problem events, from 1
 * @param time when the node observed the event, by its clock
 * @param type what has happened
 * @param description a sentence for operators
 */
public record ProblemEvent(long number, Instant time, Type type, String description) {
    /** What has happened. */
    public enum Type {
        /** A node has a new {@link NodeProblem}, such as being down. */
        PROBLEM_BEGAN,
        /** A member no longer has a {@link NodeProblem}. */
        PROBLEM_ENDED,
        /** No node of a zone responds. */
        ZONE_DOWN,
        /** A node of a zone that was down responds. */
        ZONE_UP
    }
}
