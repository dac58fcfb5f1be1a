package dev.huck.raft.api.internal;

/** For Huck's own state machines, which must behave as released builds do while the cluster has members of such a build. */
public interface ProtocolAware {
    /** Receives the peer protocol of the following log entries, on the state machine's thread. */
    void setPeerProtocol(int protocol);
}
