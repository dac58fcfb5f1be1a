package dev.huck.runtime.user;

/** How well a node knows the cluster's users. */
public enum UserFreshness {
    /** The cluster may have a password that the node is about to learn. */
    UNKNOWN,
    /** The node is the only member, or can't catch up at present. It keeps the users that it had when it stopped, as a node that is cut off does. */
    AS_OF_OWN_LOG,
    /** The node has caught up with a leader since its start. This state is final. */
    CURRENT
}
