package dev.huck.runtime.engine;

import dev.huck.runtime.env.BatchExecutor;

/**
 * What never changes about the engine of one replica.
 *
 * @param self this node's store id
 * @param eventLoop runs a task in a batch of the engine's event loop
 * @param hasPeerMessages true if only the leader takes proposals, and servers can {@linkplain Replicator#send send} each other messages. They
 *     then forward commands and compare their states. False if every node takes proposals, and the engine decides how many are in flight
 * @param dropsCommandsAtAnyProtocol whether the members drop a command that throws an {@link Error} even if the peer protocol in use
 *     is older than that feature
 */
public record EngineTraits(
        long self, BatchExecutor eventLoop, boolean hasPeerMessages, boolean dropsCommandsAtAnyProtocol) {}
