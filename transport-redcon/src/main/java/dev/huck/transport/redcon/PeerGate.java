package dev.huck.transport.redcon;

import dev.huck.transport.redcon.Seats.Seat;
import dev.huck.transport.redcon.client.Clients;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.Farewell;
import dev.huck.transport.redcon.peer.Doorkeeper;
import dev.huck.transport.redcon.peer.PeerProtocol;
import dev.huck.transport.redcon.peer.PeerSecret;
import dev.huck.transport.redcon.tls.Tls;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether to admit a connection that has sent a peer's greeting. A refusal is sent as a line of text that the
 * other side can log.
 */
record PeerGate(Handlers handlers, Seat seat, SocketChannel channel) {
    private static final Logger log = LoggerFactory.getLogger(PeerGate.class);

    /**
     * Returns the handler for the bytes that follow the greeting.
     *
     * @param version the link version in the greeting
     * @return null if the peer was refused
     */
    @Nullable
    ChannelInboundHandler enter(int version) {
        PeerSecret secret = handlers.way().secret();
        if (handlers.way().tls() != null && !Tls.isCertified(channel)) {
            refuse("a node needs a certificate that this one trusts (--tls-cert, --tls-ca)");
        } else if (version == PeerProtocol.PROVEN && secret != null) {
            return new Doorkeeper(secret, handlers.way().self(), this::seated, this::refuse);
        } else if (version == PeerProtocol.PROVEN) {
            refuse("this node has no secret for peers (--peer-secret)");
        } else if (version != PeerProtocol.VERSION) {
            refuse("a peer uses version " + version + " of the link, which this node doesn't support");
        } else if (secret != null && secret.isRequired()) {
            refuse("a peer has to prove the peers' secret (--peer-secret)");
        } else {
            return seated();
        }
        return null;
    }

    /**
     * Counts the connection as a peer's. This happens only after authentication, so that unauthenticated connections
     * can't occupy the peers' slots.
     */
    private @Nullable ChannelInboundHandler seated() {
        if (seat.becomePeers()) {
            return handlers.peer(channel);
        }
        refuse(Clients.SPARE + " peers are connected already");
        return null;
    }

    /**
     * Logs the reason for a refusal, sends it to the other side, and closes the connection. The caller discards any
     * further input.
     */
    void refuse(String why) {
        String remote = ClientSocket.text(channel.remoteAddress());
        if (handlers.refusals().may(remote.replaceFirst(":\\d+$", " ") + why)) {
            log.warn("refusing {}: {}", remote, why);
        }
        Farewell.say(channel, Unpooled.copiedBuffer("-ERR " + why + "\r\n", StandardCharsets.UTF_8));
    }
}
