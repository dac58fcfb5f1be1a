package dev.huck.transport.redcon.peer;

import dev.huck.common.PeerCredential;
import dev.huck.common.PeerCredential.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.net.ConnectException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The connecting side of the peer handshake: proves a credential to the other node, verifies that
 * node's proof, and then removes itself from the pipeline.
 */
final class OutboundPeerHandshake extends ByteToMessageDecoder {
    private final int version;
    private final PeerCredential credential;
    private final PeerHello own;
    private final ChannelPromise authenticated;
    private final Function<Throwable, String> describeError;
    private byte @Nullable [] transcript;

    /**
     * Creates the handler for a connection over which nothing has been sent yet.
     *
     * @param version the link version, which tells the other node the kind of credential
     * @param authenticated completed when both sides are authenticated, or failed with the reason
     * @param describeError converts an exception into a message for the log
     */
    OutboundPeerHandshake(
            int version,
            PeerCredential credential,
            PeerHello own,
            ChannelPromise authenticated,
            Function<Throwable, String> describeError) {
        this.version = version;
        this.credential = credential;
        this.own = own;
        this.authenticated = authenticated;
        this.describeError = describeError;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ByteBuf out = context.alloc().buffer();
        PeerProtocol.writeGreeting(out, version);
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
        } catch (Refusal e) {
            fail(context, e.why());
        }
    }

    private void sendProof(ChannelHandlerContext context, ByteBuf in) {
        PeerHello other = PeerHello.read(in);
        if (other != null) {
            byte[] all = PeerHello.transcript(own, other, context.channel(), false);
            transcript = all;
            ByteBuf proofs = context.alloc().buffer();
            HandshakeCodec.write(proofs, credential.prove(own.target(), all));
            context.writeAndFlush(proofs);
        }
    }

    private void verifyProof(ChannelHandlerContext context, ByteBuf in, byte[] all) throws Refusal {
        List<byte[]> proofs = HandshakeCodec.read(in, -1);
        if (proofs == null) {
            return;
        }
        credential.confirm(own.target(), proofs, all);
        context.pipeline().remove(this);
        authenticated.trySuccess();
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
