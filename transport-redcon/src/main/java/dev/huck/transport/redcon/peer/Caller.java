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
final class Caller extends ByteToMessageDecoder {
    private final PeerSecret secret;
    private final Introduction own;
    private final ChannelPromise proven;
    private final Function<Throwable, String> reason;
    private byte @Nullable [] said;

    /**
     * Creates the handler for a connection over which nothing has been sent yet.
     *
     * @param proven completed when both sides are authenticated, or failed with the reason
     * @param reason converts an exception into a message for the log
     */
    Caller(PeerSecret secret, Introduction own, ChannelPromise proven, Function<Throwable, String> reason) {
        this.secret = secret;
        this.own = own;
        this.proven = proven;
        this.reason = reason;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ByteBuf out = context.alloc().buffer();
        PeerProtocol.writeGreeting(out, PeerProtocol.PROVEN);
        own.writeTo(out);
        context.writeAndFlush(out);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (Refusal.begins(in)) {
            if (Refusal.isWhole(in)) {
                fail(context, Refusal.read(in));
            }
            return;
        }
        try {
            if (said == null) {
                prove(context, in);
            } else {
                check(context, in, said);
            }
        } catch (IllegalArgumentException e) {
            in.skipBytes(in.readableBytes());
            fail(context, "the server at that address is not a Huck node");
        }
    }

    private void prove(ChannelHandlerContext context, ByteBuf in) {
        Introduction other = Introduction.read(in);
        if (other != null) {
            byte[] all = Introduction.said(own, other, context.channel(), false);
            said = all;
            ByteBuf proofs = context.alloc().buffer();
            Fields.write(
                    proofs,
                    IntStream.range(0, secret.count())
                            .mapToObj(i -> secret.proof(i, Role.CONNECTS, all))
                            .toList());
            context.writeAndFlush(proofs);
        }
    }

    private void check(ChannelHandlerContext context, ByteBuf in, byte[] all) {
        List<byte[]> proof = Fields.read(in, 1);
        if (proof == null) {
            return;
        }
        if (secret.proven(proof, Role.ACCEPTS, all) < 0) {
            fail(context, "it does not know the peers' secret (--peer-secret)");
        } else {
            context.pipeline().remove(this);
            proven.trySuccess();
        }
    }

    /**
     * With TLS 1.3, a rejection of this node's certificate arrives only after the TLS handshake, and so is reported
     * here.
     */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(context, reason.apply(cause));
    }

    private void fail(ChannelHandlerContext context, String why) {
        proven.tryFailure(new ConnectException(why));
        context.close();
    }
}
