package dev.huck.runtime.request;

/** Error replies that both the leader and a forwarding follower send when a command's replication is interrupted. */
public final class ReplicationErrors {
    /** The command may or may not have been applied. */
    public static final String UNKNOWN =
            "UNKNOWN the command was sent to the cluster, but its outcome is unknown: check whether it was applied"
                    + " before retrying";

    /** The command was not applied. A follower that receives this error may forward its client's command again. */
    public static final String LEADER_CHANGED = "BUSY leadership has just changed; nothing was done, try again";

    private ReplicationErrors() {}
}
