package dev.huck.runtime.env;

/**
 * Identifies a node's replica of a group other than the default group.
 *
 * @param kind the kind of the group's state machine
 * @param number the replica's number in the directory of groups
 * @param isFounder whether the replica creates the group if its folder is empty; other replicas wait for an invitation
 * @param homeClusterId the default group's cluster id when the replica was created. A directory of groups with another
 *     cluster id may have lost entries, so it can't prove that the replica's data is not needed
 */
public record ReplicaIdentity(
        String group, long groupId, String kind, long number, boolean isFounder, long homeClusterId) {
    /** The folder in a node's directory that holds the folders of the replicas. */
    public static final String PARENT_FOLDER = "groups";

    /** The key in SLF4J's MDC under which the log messages of a replica have the name of its group. */
    public static final String LOG_KEY = "group";

    /** Returns the name of the replica's folder. */
    public String folder() {
        return group + "." + number;
    }

    /** Returns the identity with which this replica founds its group from a backup. */
    public ReplicaIdentity asFounder() {
        return new ReplicaIdentity(group, groupId, kind, number, true, homeClusterId);
    }
}
