package dev.huck.transport.redcon;

import dev.huck.common.PeerCredential;
import dev.huck.common.PeerCredential.InboundLink;
import dev.huck.common.PeerCredential.Refusal;
import dev.huck.common.PeerPasswords;
import dev.huck.transport.redcon.ConnectionLimiter.ConnectionSlot;
import dev.huck.transport.redcon.client.ClientRegistry;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.LingeringClose;
import dev.huck.transport.redcon.peer.InboundPeerHandshake;
import dev.huck.transport.redcon.peer.PeerProtocol;
import dev.huck.transport.redcon.peer.PeerSecret;
import dev.huck.transport.redcon.tls.TlsManager;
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
record PeerAdmission(ConnectionHandlerFactory handlers, ConnectionSlot slot, SocketChannel channel)
        implements InboundLink {
    private static final Logger log = LoggerFactory.getLogger(PeerAdmission.class);

    /**
     * Returns the handler for the bytes that follow the greeting.
     *
     * @param version the link version in the greeting
     * @return null if the peer was refused
     */
    @Nullable
    ChannelInboundHandler admit(int version) {
        PeerSecret secret = handlers.handshake().secret();
        PeerCredential credential = handlers.handshake().credential(version);
        if (handlers.handshake().tls() != null && !TlsManager.hasPeerCertificate(channel)) {
            refuse("a node needs a certificate that this one trusts (--tls-cert, --tls-ca)");
        } else if (credential != null) {
            return new InboundPeerHandshake(
                    credential, this, handlers.handshake().self(), this::takePeerSlot, this::refuse);
        } else if (version == PeerProtocol.AUTHENTICATED_VERSION) {
            refuse("this node has no secret for peers (--peer-secret)");
        } else if (version != PeerProtocol.VERSION && version != PeerProtocol.PASSWORD_VERSION) {
            refuse("a peer uses version " + version + " of the link, which this node doesn't support");
        } else if (secret != null && secret.isRequired()) {
            refuse("a peer has to prove the peers' secret (--peer-secret)");
        } else if (version == PeerProtocol.PASSWORD_VERSION) {
            refuse("this node takes no password from peers; give all nodes the same options for TLS");
        } else {
            return admitWithoutProof();
        }
        return null;
    }

    private @Nullable ChannelInboundHandler admitWithoutProof() {
        PeerPasswords passwords = handlers.handshake().passwords();
        try {
            if (passwords != null) {
                passwords.admitWithoutProof(this);
            }
            return takePeerSlot();
        } catch (Refusal e) {
            refuse(e.why());
            return null;
        }
    }

    @Override
    public String host() {
        return ClientSocket.formatAddress(channel.remoteAddress()).replaceFirst(":\\d+$", "");
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        if (channel.isOpen()) {
            channel.close();
        }
    }

    /**
     * Counts the connection as a peer's. This happens only after authentication, so that unauthenticated connections
     * can't occupy the peers' slots.
     */
    private @Nullable ChannelInboundHandler takePeerSlot() {
        if (slot.moveToPeer()) {
            return handlers.newPeerHandler(channel);
        }
        refuse(ClientRegistry.RESERVED_SLOTS + " peers are connected already");
        return null;
    }

    /**
     * Logs the reason for a refusal, sends it to the other side, and closes the connection. The caller discards any
     * further input.
     */
    void refuse(String why) {
        String remote = ClientSocket.formatAddress(channel.remoteAddress());
        if (handlers.refusalLog().shouldLog(host() + " " + why)) {
            log.warn("refusing {}: {}", remote, why);
        }
        LingeringClose.sendAndClose(channel, Unpooled.copiedBuffer("-ERR " + why + "\r\n", StandardCharsets.UTF_8));
    }
}
