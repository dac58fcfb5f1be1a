package dev.huck.runtime.group.directory;

/**
 * The options of a node that decide which replicas it gets and which groups it leads.
 *
 * @param zone empty for none
 * @param leaderPriority 0 if the node leads only when no other can
 * @param isLearner whether the node was started as a learner, so that the cluster does not promote it by itself
 */
public record NodeAttributes(String zone, int leaderPriority, boolean isLearner) {
    /** The attributes of a node without a record. */
    public static final NodeAttributes DEFAULT = new NodeAttributes("", 1, false);
}
