package dev.huck.transport.redcon.peer;

import dev.huck.common.PeerCredential;
import dev.huck.common.PeerPasswords;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.SocketErrors;
import dev.huck.transport.redcon.tls.TlsManager;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.SocketChannel;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The settings for the steps between connecting to a peer and the first frame: TLS, and authentication with the peer
 * secret or a password.
 *
 * @param self this node's advertised address
 * @param certificateHost the host for which the peer's certificate must be valid
 * @param tls the TLS configuration; null for plaintext
 * @param secret the peer secret; null for none
 * @param passwords null if peers prove no password
 */
public record PeerHandshakeSettings(
        String self,
        String certificateHost,
        @Nullable TlsManager tls,
        @Nullable PeerSecret secret,
        @Nullable PeerPasswords passwords) {
    private static final long TIMEOUT_SECONDS = 10;

    /** Settings without TLS or a secret, so that frames follow the greeting at once. */
    public static final PeerHandshakeSettings PLAIN = new PeerHandshakeSettings("", "", null, null, null);

    /**
     * Returns the link versions that a new connection may use, best first. Only trying reveals a peer that has no secret or password
     * yet.
     */
    List<Integer> versions() {
        List<Integer> versions = new ArrayList<>();
        if (secret != null) {
            versions.add(PeerProtocol.AUTHENTICATED_VERSION);
            if (secret.isRequired()) {
                return versions;
            }
        }
        boolean wantsProof = passwords != null && passwords.wantsProof();
        if (wantsProof) {
            versions.add(PeerProtocol.PASSWORD_VERSION);
        }
        if (!wantsProof || (passwords != null && passwords.mayConnectWithoutProof())) {
            versions.add(PeerProtocol.VERSION);
        }
        return versions;
    }

    /** Returns what the nodes prove in a link version; null if that version has no proof, or this node lacks the credential. */
    public @Nullable PeerCredential credential(int version) {
        return switch (version) {
            case PeerProtocol.AUTHENTICATED_VERSION -> secret;
            case PeerProtocol.PASSWORD_VERSION -> passwords;
            default -> null;
        };
    }

    void connectedWithoutProof(String peer) {
        if (passwords != null) {
            passwords.connectedWithoutProof(peer);
        }
    }

    /**
     * Runs the TLS handshake and the authentication on an outgoing connection.
     *
     * @param connected completes when the connection is established
     * @param wanted the peer's address
     * @param version one of {@link #versions}
     * @return completes when frames can be sent, or fails with the reason
     */
    ChannelFuture handshake(ChannelFuture connected, String wanted, int version) {
        if (tls == null && version == PeerProtocol.VERSION) {
            return connected;
        }
        Channel channel = connected.channel();
        ChannelPromise ready = channel.newPromise();
        connected.addListener(done -> {
            if (done.isSuccess()) {
                begin((SocketChannel) channel, wanted, version, ready);
            } else {
                ready.tryFailure(done.cause());
            }
        });
        return ready;
    }

    private void begin(SocketChannel channel, String wanted, int version, ChannelPromise ready) {
        // Fail in a later task, because TLS closes a connection before it reports the more specific reason.
        channel.closeFuture()
                .addListener(closed -> channel.eventLoop().execute(() -> fail(ready, "it has closed the connection")));
        channel.eventLoop()
                .schedule(
                        () -> {
                            if (fail(ready, "it took too long to answer")) {
                                channel.close();
                            }
                        },
                        TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
        if (tls == null) {
            authenticate(channel, wanted, version, ready);
            return;
        }
        tls.connect(channel, certificateHost, channel.remoteAddress().getPort())
                .handshakeFuture()
                .addListener(done -> {
                    if (done.isSuccess()) {
                        authenticate(channel, wanted, version, ready);
                    } else {
                        fail(ready, tls.describeError(done.cause()));
                        channel.close();
                    }
                });
    }

    private void authenticate(SocketChannel channel, String wanted, int version, ChannelPromise ready) {
        PeerCredential credential = credential(version);
        if (credential == null) {
            ready.trySuccess();
            return;
        }
        PeerHello own = PeerHello.of(self, wanted, ClientSocket.formatAddress(channel.remoteAddress()));
        // Insert the handshake before the link's own handler, which receives the bytes after the proofs.
        String last = channel.pipeline().lastContext().name();
        channel.pipeline()
                .addBefore(last, null, new OutboundPeerHandshake(version, credential, own, ready, this::describeError));
    }

    private static boolean fail(ChannelPromise ready, String why) {
        return ready.tryFailure(new ConnectException(why));
    }

    /** Describes why an established connection has failed. */
    String describeError(Throwable cause) {
        return tls == null ? SocketErrors.describe(cause) : tls.describeError(cause);
    }
}
