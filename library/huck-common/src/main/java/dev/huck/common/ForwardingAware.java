package dev.huck.common;

/** An in-process client whose remote client may be another node that has forwarded an HTTP request. */
public interface ForwardingAware {
    /**
     * Adds an address to the audit lines of the following commands. It never replaces the address of the connection,
     * because any client can claim it.
     *
     * @param address the address of the client for which the request was forwarded
     */
    void setForwardedFor(String address);
}
