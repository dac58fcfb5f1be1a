package dev.huck.raft.api.internal;

/** The version of Redis that a node reports to clients, unless its state machine names another. */
public final class Redis {
    /** The reported Redis version, from which clients decide which commands they can use. */
    public static final String VERSION = "7.2.0";

    private Redis() {}
}
