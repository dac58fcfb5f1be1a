package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A request to hand a RESP connection over to the handler of another protocol.
 *
 * @param opener receives the connection and returns the new handler
 * @param client opens an in-process client that acts as the connection's user
 */
public record ConnectionTakeover(Function<ByteConnection, ByteHandler> opener, Supplier<Client> client) {}
