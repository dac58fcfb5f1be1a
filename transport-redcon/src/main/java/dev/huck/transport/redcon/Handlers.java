package dev.huck.transport.redcon;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Session;
import dev.huck.transport.redcon.client.Clients;
import dev.huck.transport.redcon.client.Conversation;
import dev.huck.transport.redcon.client.RespConnection;
import dev.huck.transport.redcon.client.RespHandler;
import dev.huck.transport.redcon.client.TransportCommands;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.LongWork;
import dev.huck.transport.redcon.io.Seldom;
import dev.huck.transport.redcon.peer.PeerProtocol;
import dev.huck.transport.redcon.peer.PeerReceiver;
import dev.huck.transport.redcon.peer.Way;
import dev.huck.transport.redcon.service.ServiceHandler;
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
 * @param way the TLS and secret settings that this node both requires of peers and offers to them
 * @param refusals limits the rate of log lines about refused connections
 * @param peers receives a peer's advertised address and the host from which the peer connects
 */
record Handlers(
        Gateway gateway,
        Way way,
        Options options,
        Clients clients,
        Seats seats,
        TransportCommands commands,
        LongWork longWork,
        Seldom refusals,
        BiConsumer<String, InetAddress> peers) {

    /**
     * Creates the handler for a client that speaks RESP.
     *
     * @param isGuest whether the client is beyond the connection limit
     */
    ChannelInboundHandler client(SocketChannel channel, boolean isGuest) {
        ClientSocket socket = new ClientSocket(channel, options, clients.output());
        RespConnection connection =
                new RespConnection(clients.nextId(), socket, options.maxOutputBytes(), clients.output());
        Session session = gateway.connected(connection);
        socket.busyWhile(() -> (session.isBusy() && connection.isWritable()) || session.listens());
        socket.outbox().whenRead(session::writable);
        Conversation conversation = new Conversation(connection, session, commands, isGuest);
        return new RespHandler(
                conversation,
                clients,
                longWork,
                options,
                takeover -> service(socket, takeover.opener(), takeover.client()));
    }

    /** Creates the handler for a client that speaks a protocol other than RESP. */
    ChannelInboundHandler service(SocketChannel channel, Function<ByteConnection, ByteHandler> opener) {
        ClientSocket socket = new ClientSocket(channel, options, clients.output());
        return service(socket, opener, () -> gateway.client(socket.remote()));
    }

    private ChannelInboundHandler service(
            ClientSocket socket, Function<ByteConnection, ByteHandler> opener, Supplier<Client> client) {
        return new ServiceHandler(socket, gateway, clients::areStopped, opener, client);
    }

    ChannelInboundHandler peer(SocketChannel channel) {
        @Nullable InetSocketAddress from = channel.remoteAddress();
        return new PeerReceiver(
                gateway, ClientSocket.text(from), PeerProtocol.longestFrame(options), longWork, address -> {
                    if (from != null) {
                        peers.accept(address, from.getAddress());
                    }
                });
    }
}
