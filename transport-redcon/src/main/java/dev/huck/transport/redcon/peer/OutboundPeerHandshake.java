package dev.huck.transport.redcon.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.ConnectException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The connecting side of the peer handshake: proves knowledge of the peer secret to the other node, verifies that
 * node's proof, and then removes itself from the pipeline.
 */
final class OutboundPeerHandshake extends ByteToMessageDecoder {
    private final PeerSecret secret;
    private final PeerHello own;
    private final ChannelPromise authenticated;
    private final Function<Throwable, String> describeError;
    private byte @Nullable [] transcript;

    /**
     * Creates the handler for a connection over which nothing has been sent yet.
     *
     * @param authenticated completed when both sides are authenticated, or failed with the reason
     * @param describeError converts an exception into a message for the log
     */
    OutboundPeerHandshake(
            PeerSecret secret, PeerHello own, ChannelPromise authenticated, Function<Throwable, String> describeError) {
        this.secret = secret;
        this.own = own;
        this.authenticated = authenticated;
        this.describeError = describeError;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ByteBuf out = context.alloc().buffer();
        PeerProtocol.writeGreeting(out, PeerProtocol.AUTHENTICATED_VERSION);
        own.writeTo(out);
        context.writeAndFlush(out);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (PeerRefusal.begins(in)) {
            if (PeerRefusal.isComplete(in)) {
                fail(context, PeerRefusal.read(in));
            }
            return;
        }
        try {
            if (transcript == null) {
                sendProof(context, in);
            } else {
                verifyProof(context, in, transcript);
            }
        } catch (IllegalArgumentException e) {
            in.skipBytes(in.readableBytes());
            fail(context, "the server at that address is not a Huck node");
        }
    }

    private void sendProof(ChannelHandlerContext context, ByteBuf in) {
        PeerHello other = PeerHello.read(in);
        if (other != null) {
            byte[] all = PeerHello.transcript(own, other, context.channel(), false);
            transcript = all;
            ByteBuf proofs = context.alloc().buffer();
            HandshakeCodec.write(
                    proofs,
                    IntStream.range(0, secret.count())
                            .mapToObj(i -> secret.proof(i, HandshakeRole.CONNECTS, all))
                            .toList());
            context.writeAndFlush(proofs);
        }
    }

    private void verifyProof(ChannelHandlerContext context, ByteBuf in, byte[] all) {
        List<byte[]> proof = HandshakeCodec.read(in, 1);
        if (proof == null) {
            return;
        }
        if (secret.findMatchingSecret(proof, HandshakeRole.ACCEPTS, all) < 0) {
            fail(context, "it does not know the peers' secret (--peer-secret)");
        } else {
            context.pipeline().remove(this);
            authenticated.trySuccess();
        }
    }

    /**
     * With TLS 1.3, a rejection of this node's certificate arrives only after the TLS handshake, and so is reported
     * here.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, describeError.apply(cause));
    }

    private void fail(ChannelHandlerContext context, String why) {
        authenticated.tryFailure(new ConnectException(why));
        context.close();
    }
}
