package dev.huck.transport.redcon.peer;

import dev.huck.common.PeerCredential;
import dev.huck.common.PeerCredential.InboundLink;
import dev.huck.common.PeerCredential.Refusal;
import dev.huck.transport.redcon.io.ClientSocket;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The accepting side of the peer handshake: requires the connecting node to prove a credential before
 * any frame is read. The connecting node sends its proof first, so an attacker gets no proof to run guesses against.
 */
public final class InboundPeerHandshake extends ByteToMessageDecoder {
    private static final long TIMEOUT_SECONDS = 10;

    private final PeerCredential credential;
    private final InboundLink link;
    private final String self;
    private final Supplier<@Nullable ChannelInboundHandler> nextHandler;
    private final Consumer<String> onRefused;

    private byte @Nullable [] transcript;
    private String peer = "";
    private boolean isFinished;

    /**
     * Creates the handler for a connection whose next bytes are the peer's hello message.
     *
     * @param self this node's advertised address
     * @param nextHandler creates the handler that replaces this one; returns null if it has refused the connection
     * @param onRefused receives the reason for a refusal, and closes the connection
     */
    public InboundPeerHandshake(
            PeerCredential credential,
            InboundLink link,
            String self,
            Supplier<@Nullable ChannelInboundHandler> nextHandler,
            Consumer<String> onRefused) {
        this.credential = credential;
        this.link = link;
        this.self = self;
        this.nextHandler = nextHandler;
        this.onRefused = onRefused;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.executor()
                .schedule(() -> refuse("it took too long to authenticate"), TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isFinished) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            if (transcript == null) {
                answerHello(context, in);
            } else {
                verifyProof(context, in, transcript);
            }
        } catch (IllegalArgumentException e) {
            refuse("it doesn't speak the protocol of Huck's nodes");
        } catch (Refusal e) {
            refuse(e.why());
        }
    }

    private void answerHello(ChannelHandlerContext context, ByteBuf in) {
        PeerHello other = PeerHello.read(in);
        if (other == null) {
            return;
        }
        String here = ClientSocket.formatAddress(((SocketChannel) context.channel()).localAddress());
        boolean certified = context.pipeline().get(SslHandler.class)
                != null; // with TLS, the connecting node has verified this node's name
        if (other.self().equals(self)) {
            refuse("it says that it is this node");
        } else if (!certified
                && !other.target().equals(self)
                && !other.connectedAddress().equals(here)) {
            refuse("it wants to reach another node, not " + self);
        } else {
            peer = other.self();
            PeerHello own = PeerHello.of(self, "", "");
            transcript = PeerHello.transcript(other, own, context.channel(), true);
            ByteBuf answer = context.alloc().buffer();
            own.writeTo(answer);
            context.writeAndFlush(answer);
        }
    }

    private void verifyProof(ChannelHandlerContext context, ByteBuf in, byte[] all) throws Refusal {
        List<byte[]> proofs = HandshakeCodec.read(in, -1);
        if (proofs == null) {
            return;
        }
        List<byte[]> own = credential.admit(link, peer, proofs, all);
        isFinished = true;
        ChannelInboundHandler next = nextHandler.get();
        if (next != null) {
            ByteBuf answer = context.alloc().buffer();
            HandshakeCodec.write(answer, own);
            context.writeAndFlush(answer);
            context.pipeline().addLast(next);
            context.pipeline().remove(this);
        }
    }

    private void refuse(String why) {
        if (!isFinished) {
            isFinished = true;
            onRefused.accept(why);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent) {
            isFinished = true;
            context.close();
        } else {
            super.userEventTriggered(context, event);
        }
    }
}
