package dev.huck.runtime.request;

/** Opens in-process clients for the node's own commands. They have all rights and are not counted in the statistics. */
public interface InternalClients {
    InternalClient openInternal();

    /** Opens a client whose writes are forwarded to the leader even if ordinary clients are redirected. */
    InternalClient openForwarding();
}
