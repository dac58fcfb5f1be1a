package dev.huck.runtime.user;

/** Tells how well a node knows the cluster's users. Thread-safe. */
public interface UserFreshnessSource {
    UserFreshness get();

    /** Returns the error for a command that has waited in vain while the users are {@linkplain UserFreshness#UNKNOWN unknown}. */
    default String refusal() {
        return "CLUSTERDOWN this node does not know the users until it has caught up with a leader; nothing was done";
    }

    /** Returns how long a command waits at most while the users are {@linkplain UserFreshness#UNKNOWN unknown}. */
    default long waitNanos() {
        return 0;
    }
}
