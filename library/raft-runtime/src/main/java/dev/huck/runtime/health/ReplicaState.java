package dev.huck.runtime.health;

import java.util.List;

/**
 * What a running replica tells other nodes about itself.
 *
 * @param groupId 0 for the default group
 * @param leader the id of the node that the replica follows, or of its own node if it leads; empty for none
 * @param configurationIndex the log index of the configuration that has the voters
 * @param voters the ids of the voters' nodes
 */
public record ReplicaState(
        long groupId,
        String group,
        Condition condition,
        long term,
        String leader,
        long configurationIndex,
        List<String> voters) {

    /** A replica's condition, whether or not it knows a leader. Frames contain the constants' positions. */
    public enum Condition {
        /** The replica votes, and has caught up. */
        HEALTHY,
        /** The replica is starting, joining, lagging or stopping, or its configuration is joint. */
        NOT_READY,
        /** A thread or the disk has stalled, or the state machine is out of service. */
        FAILING
    }

    public ReplicaState {
        voters = List.copyOf(voters);
    }
}
