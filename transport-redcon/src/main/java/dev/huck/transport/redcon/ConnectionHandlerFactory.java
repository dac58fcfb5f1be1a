package dev.huck.transport.redcon;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.transport.redcon.client.ClientRegistry;
import dev.huck.transport.redcon.client.ConnectionTakeover;
import dev.huck.transport.redcon.client.RespConnection;
import dev.huck.transport.redcon.client.RespConnectionCommands;
import dev.huck.transport.redcon.client.RespDispatcher;
import dev.huck.transport.redcon.client.RespHandler;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import dev.huck.transport.redcon.io.LogMessageRateLimiter;
import dev.huck.transport.redcon.peer.PeerHandshakeSettings;
import dev.huck.transport.redcon.peer.PeerProtocol;
import dev.huck.transport.redcon.peer.PeerReceiver;
import dev.huck.transport.redcon.service.NonRespProtocolHandler;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the Netty handler for a connection, once the connection's protocol is known.
 *
 * @param handshake the TLS and secret settings that this node both requires of peers and offers to them
 * @param refusalLog limits the rate of log lines about refused connections
 * @param peers receives a peer's advertised address and the host from which the peer connects
 */
record ConnectionHandlerFactory(
        Gateway gateway,
        PeerHandshakeSettings handshake,
        Options options,
        ClientRegistry clients,
        ConnectionLimiter limiter,
        RespConnectionCommands commands,
        LargeMessageExecutor largeMessageExecutor,
        LogMessageRateLimiter refusalLog,
        BiConsumer<String, InetAddress> peers) {

    /**
     * Creates the handler for a client that speaks RESP.
     *
     * @param isOverLimit whether the client is beyond the connection limit
     */
    ChannelInboundHandler newRespHandler(SocketChannel channel, boolean isOverLimit) {
        ClientSocket socket = new ClientSocket(channel, options, clients.outputBudget());
        RespConnection connection = new RespConnection(
                clients.nextId(), socket, options.maxOutputBytes(), clients.outputBudget(), clients.traffic());
        RedisSession session = RedisSession.of(gateway.connected(connection));
        socket.busyWhile(() -> (session.isBusy() && connection.isWritable()) || session.listens());
        socket.outbox().whenCaughtUp(session::writable);
        RespDispatcher conversation = new RespDispatcher(connection, session, commands, isOverLimit);
        return new RespHandler(
                conversation, clients, largeMessageExecutor, options, takeover -> newTakeoverHandler(socket, takeover));
    }

    /**
     * Creates the handler for a connection that a command has taken over. The connection's client is opened even if the
     * service sends no commands, because the node disconnects a deleted user through that client.
     */
    private ChannelInboundHandler newTakeoverHandler(ClientSocket socket, ConnectionTakeover takeover) {
        Function<ByteConnection, ByteHandler> opener = connection -> {
            connection.client();
            return takeover.opener().apply(connection);
        };
        return newServiceHandler(socket, opener, takeover.client());
    }

    /** Creates the handler for a client that speaks a protocol other than RESP. */
    ChannelInboundHandler newServiceHandler(SocketChannel channel, Function<ByteConnection, ByteHandler> opener) {
        ClientSocket socket = new ClientSocket(channel, options, clients.outputBudget());
        return newServiceHandler(socket, opener, () -> gateway.client(socket.remote()));
    }

    private ChannelInboundHandler newServiceHandler(
            ClientSocket socket, Function<ByteConnection, ByteHandler> opener, Supplier<Client> client) {
        return new NonRespProtocolHandler(socket, gateway, clients::isStopped, opener, client);
    }

    ChannelInboundHandler newPeerHandler(SocketChannel channel) {
        @Nullable InetSocketAddress from = channel.remoteAddress();
        return new PeerReceiver(
                gateway,
                ClientSocket.formatAddress(from),
                PeerProtocol.maxFrameBytes(options),
                largeMessageExecutor,
                address -> {
                    if (from != null) {
                        peers.accept(address, from.getAddress());
                    }
                });
    }
}
