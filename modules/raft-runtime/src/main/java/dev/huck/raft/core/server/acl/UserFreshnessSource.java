package dev.huck.raft.core.server.acl;

/** Tells how well a node knows the cluster's users. Thread-safe. */
public interface UserFreshnessSource {
    UserFreshness get();

    /** Returns how long a command waits at most while the users are {@linkplain UserFreshness#UNKNOWN unknown}. */
    default long waitNanos() {
        return 0;
    }
}
