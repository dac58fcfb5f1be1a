package dev.huck.transport.redcon.peer;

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
 * The accepting side of the peer handshake: requires the connecting node to prove knowledge of the peer secret before
 * any frame is read. The connecting node sends its proof first, so an attacker gets no proof to run guesses against.
 */
public final class Doorkeeper extends ByteToMessageDecoder {
    private static final long PATIENCE_SECONDS = 10;

    private final PeerSecret secret;
    private final String self;
    private final Supplier<@Nullable ChannelInboundHandler> proven;
    private final Consumer<String> refused;

    private byte @Nullable [] said;
    private boolean over;

    /**
     * Creates the handler for a connection whose next bytes are the peer's hello message.
     *
     * @param self this node's advertised address
     * @param proven creates the handler that replaces this one; returns null if it has refused the connection
     * @param refused receives the reason for a refusal, and closes the connection
     */
    public Doorkeeper(
            PeerSecret secret,
            String self,
            Supplier<@Nullable ChannelInboundHandler> proven,
            Consumer<String> refused) {
        this.secret = secret;
        this.self = self;
        this.proven = proven;
        this.refused = refused;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.executor()
                .schedule(
                        () -> refuse("it took too long to prove the peers' secret"),
                        PATIENCE_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (over) {
            in.skipBytes(in.readableBytes());
            return;
        }
        try {
            if (said == null) {
                introduce(context, in);
            } else {
                check(context, in, said);
            }
        } catch (IllegalArgumentException e) {
            refuse("it doesn't speak the protocol of Huck's nodes");
        }
    }

    private void introduce(ChannelHandlerContext context, ByteBuf in) {
        Introduction other = Introduction.read(in);
        if (other == null) {
            return;
        }
        String here = ClientSocket.text(((SocketChannel) context.channel()).localAddress());
        boolean certified = context.pipeline().get(SslHandler.class) != null; // with TLS, the connecting node has verified this node's name
        if (other.self().equals(self)) {
            refuse("it says that it is this node");
        } else if (!certified && !other.wanted().equals(self) && !other.place().equals(here)) {
            refuse("it wants to reach another node, not " + self);
        } else {
            Introduction own = Introduction.of(self, "", "");
            said = Introduction.said(other, own, context.channel(), true);
            ByteBuf answer = context.alloc().buffer();
            own.writeTo(answer);
            context.writeAndFlush(answer);
        }
    }

    private void check(ChannelHandlerContext context, ByteBuf in, byte[] all) {
        List<byte[]> proofs = Fields.read(in, -1);
        if (proofs == null) {
            return;
        }
        int known = secret.proven(proofs, Role.CONNECTS, all);
        if (known < 0) {
            refuse("it does not know the peers' secret (--peer-secret)");
            return;
        }
        over = true;
        ChannelInboundHandler next = proven.get();
        if (next != null) {
            ByteBuf answer = context.alloc().buffer();
            Fields.write(answer, List.of(secret.proof(known, Role.ACCEPTS, all)));
            context.writeAndFlush(answer);
            context.pipeline().addLast(next);
            context.pipeline().remove(this);
        }
    }

    private void refuse(String why) {
        if (!over) {
            over = true;
            refused.accept(why);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent) {
            over = true;
            context.close();
        } else {
            super.userEventTriggered(context, event);
        }
    }
}
