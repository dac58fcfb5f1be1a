package dev.huck.transport.redcon.peer;

import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.SocketErrors;
import dev.huck.transport.redcon.tls.TlsManager;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.SocketChannel;
import java.net.ConnectException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The settings for the steps between connecting to a peer and the first frame: TLS, and authentication with the peer
 * secret.
 *
 * @param self this node's advertised address
 * @param certificateHost the host for which the peer's certificate must be valid
 * @param tls the TLS configuration; null for plaintext
 * @param secret the peer secret; null for none
 */
public record PeerHandshakeSettings(
        String self, String certificateHost, @Nullable TlsManager tls, @Nullable PeerSecret secret) {
    private static final long TIMEOUT_SECONDS = 10;

    /** Settings without TLS or a secret, so that frames follow the greeting at once. */
    public static final PeerHandshakeSettings PLAIN = new PeerHandshakeSettings("", "", null, null);

    boolean hasSecret() {
        return secret != null;
    }

    /** Whether this node refuses peers without the secret, in which case all peers can be expected to know it. */
    boolean requiresSecret() {
        return secret != null && secret.isRequired();
    }

    /**
     * Runs the TLS handshake and the authentication on an outgoing connection.
     *
     * @param connected completes when the connection is established
     * @param wanted the peer's address
     * @param usesSecret whether to authenticate with the secret
     * @return completes when frames can be sent, or fails with the reason
     */
    ChannelFuture handshake(ChannelFuture connected, String wanted, boolean usesSecret) {
        if (tls == null && !usesSecret) {
            return connected;
        }
        Channel channel = connected.channel();
        ChannelPromise ready = channel.newPromise();
        connected.addListener(done -> {
            if (done.isSuccess()) {
                begin((SocketChannel) channel, wanted, usesSecret, ready);
            } else {
                ready.tryFailure(done.cause());
            }
        });
        return ready;
    }

    private void begin(SocketChannel channel, String wanted, boolean usesSecret, ChannelPromise ready) {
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
            authenticate(channel, wanted, usesSecret, ready);
            return;
        }
        tls.connect(channel, certificateHost, channel.remoteAddress().getPort())
                .handshakeFuture()
                .addListener(done -> {
                    if (done.isSuccess()) {
                        authenticate(channel, wanted, usesSecret, ready);
                    } else {
                        fail(ready, tls.describeError(done.cause()));
                        channel.close();
                    }
                });
    }

    private void authenticate(SocketChannel channel, String wanted, boolean usesSecret, ChannelPromise ready) {
        if (secret == null || !usesSecret) {
            ready.trySuccess();
            return;
        }
        PeerHello own = PeerHello.of(self, wanted, ClientSocket.formatAddress(channel.remoteAddress()));
        // Insert the handshake before the link's own handler, which receives the bytes after the proofs.
        String last = channel.pipeline().lastContext().name();
        channel.pipeline().addBefore(last, null, new OutboundPeerHandshake(secret, own, ready, this::describeError));
    }

    private static boolean fail(ChannelPromise ready, String why) {
        return ready.tryFailure(new ConnectException(why));
    }

    /** Describes why an established connection has failed. */
    String describeError(Throwable cause) {
        return tls == null ? SocketErrors.describe(cause) : tls.describeError(cause);
    }
}
