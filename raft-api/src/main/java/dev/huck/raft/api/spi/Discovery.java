package dev.huck.raft.api.spi;

import java.util.Set;

/** Announces a node on the network, and lists the other nodes that use the same discovery name. */
public interface Discovery extends AutoCloseable {

    /**
     * The nodes that are currently announced under the discovery name. The result is only a hint: a node may be gone,
     * another process may use its address, and this node may be included. The engine asks each address for its
     * identity.
     *
     * <p><b>Threading.</b> May be called from any thread; never blocks.
     *
     * @return host:port of each node
     */
    Set<String> found();

    /** Withdraws the announcement, in the background if that takes time. Idempotent. */
    @Override
    void close();
}
