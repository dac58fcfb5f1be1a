package dev.huck.transport.redcon;

import dev.huck.raft.api.spi.Protocol;
import dev.huck.transport.redcon.Seats.Seat;
import dev.huck.transport.redcon.client.Clients;
import dev.huck.transport.redcon.io.Reason;
import dev.huck.transport.redcon.peer.PeerProtocol;
import dev.huck.transport.redcon.service.Recognition;
import dev.huck.transport.redcon.tls.Hello;
import dev.huck.transport.redcon.tls.Tls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines from the first bytes of a connection whether it comes from a peer or a client, and which protocol a client
 * speaks, and installs the matching handler. With TLS, the sniffer sees the first decrypted bytes. Every connection has
 * its own sniffer, so a silent connection delays no other. The sniffer also acquires and releases the connection's
 * slot.
 */
final class ProtocolSniffer extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(ProtocolSniffer.class);

    /**
     * How long a connection in a reserved slot may stay unidentified. Peers send their greeting immediately, so a
     * silent connection is refused after this time.
     */
    private static final long SPARE_SECONDS = 1;

    /** How long a client beyond the connection limit is served. Enough for a health check or a few commands. */
    private static final long GUEST_SECONDS = 5;

    private static final byte[] FULL = ("-" + Clients.FULL + "\r\n").getBytes(StandardCharsets.US_ASCII);

    private final Handlers handlers;
    private final Clients clients;
    private final Recognition recognition;
    private final SocketChannel channel;
    private final Seat seat;

    /** The bytes received so far, while they do not suffice to identify the protocol; otherwise null. */
    private @Nullable ByteBuf heard;

    /** The event that is fired when the time to complete {@link #heard} has expired. */
    private @Nullable Object waited;

    /** The TLS configuration, until the TLS handler has been installed; null afterwards, and without TLS. */
    private @Nullable Tls tls;

    private boolean known;

    /**
     * Creates the first handler of an accepted connection.
     *
     * @param protocols the protocols that clients may speak besides RESP
     */
    ProtocolSniffer(SocketChannel channel, Handlers handlers, List<Protocol> protocols) {
        this.channel = channel;
        this.seat = handlers.seats().new Seat(() -> channel.eventLoop().execute(this::sentAway));
        this.handlers = handlers;
        this.clients = handlers.clients();
        this.recognition = new Recognition(protocols);
        this.tls = handlers.way().tls();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!seat.take()) {
            refuse();
        } else if (!seat.isClients()) {
            context.executor().schedule(this::outstayed, SPARE_SECONDS, TimeUnit.SECONDS);
        }
        channel.closeFuture().addListener(closed -> seat.leave());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (known) {
            in.release(); // the connection was refused and is being closed
            return;
        }
        if (heard != null) {
            heard.writeBytes(in);
            in.release();
            in = heard;
        }
        if (tls != null) {
            decrypt(context, in, tls);
            return;
        }
        if (PeerProtocol.mayBeGreeting(in)) {
            if (in.readableBytes() < PeerProtocol.GREETING_LENGTH) {
                hear(context, in);
            } else {
                peer(context, in);
            }
            return;
        }
        Protocol protocol = recognition.of(in);
        if (protocol == null && recognition.isOpen()) {
            hear(context, in);
        } else {
            client(context, in, protocol);
        }
    }

    private void hear(ChannelHandlerContext context, ByteBuf in) {
        if (heard == null) {
            heard = in;
            long limit = handlers.options().partialCommandTimeout().toNanos();
            if (limit > 0) {
                Object event = new Object();
                waited = event;
                // The timeout is fired as a pipeline event, so that its exceptions reach exceptionCaught.
                context.executor()
                        .schedule(() -> context.pipeline().fireUserEventTriggered(event), limit, TimeUnit.NANOSECONDS);
            }
        }
    }

    private void outstayed() {
        if (!known) {
            refuse();
        }
    }

    /** Called when this connection's slot has been given to a newer connection. */
    private void sentAway() {
        if (known) {
            channel.close(); // an over-limit client, or a peer that has not authenticated yet
        } else {
            refuse();
        }
    }

    /** Installs the TLS handler before this handler, which then receives the decrypted bytes. */
    private void decrypt(ChannelHandlerContext context, ByteBuf in, Tls with) {
        if (!Hello.begins(in)) {
            turnAway(in, "this port speaks only TLS (redis-cli: --tls, nodes: --tls-cert)");
            return;
        }
        if (!Hello.isWhole(in)) {
            hear(context, in);
            return;
        }
        heard = null;
        waited = null;
        tls = null;
        boolean isPeer = Hello.isPeers(in);
        if (!isPeer && !seat.isClients() && !seat.becomeGuest()) {
            known = true;
            in.release();
            context.close();
            return;
        }
        with.accept(context, isPeer);
        context.pipeline().fireChannelRead(in);
    }

    /**
     * Installs the handler for a client, unless the client must be refused.
     *
     * @param protocol the client's protocol; null for RESP
     */
    private void client(ChannelHandlerContext context, ByteBuf in, @Nullable Protocol protocol) {
        if (protocol == null && Hello.begins(in)) {
            turnAway(in, "this node does not speak TLS (--tls-cert)");
            return;
        }
        known = true;
        heard = null;
        boolean isGuest = !seat.isClients();
        if (isGuest && !seat.becomeGuest()) {
            in.release();
            refuse();
            return;
        }
        if (clients.areStopped()) {
            in.release();
            context.close();
            return;
        }
        ChannelInboundHandler handler;
        try {
            handler = protocol == null
                    ? handlers.client(channel, isGuest)
                    : handlers.service(channel, protocol::connected);
        } catch (RuntimeException e) {
            in.release();
            throw e;
        }
        if (isGuest) {
            context.executor().schedule(() -> channel.close(), GUEST_SECONDS, TimeUnit.SECONDS);
        }
        serve(context, handler, in);
    }

    private void peer(ChannelHandlerContext context, ByteBuf in) {
        known = true;
        heard = null;
        int version = PeerProtocol.version(in);
        ChannelInboundHandler handler = gate().enter(version);
        if (handler == null) {
            in.release();
        } else {
            in.skipBytes(PeerProtocol.GREETING_LENGTH);
            serve(context, handler, in);
        }
    }

    private PeerGate gate() {
        return new PeerGate(handlers, seat, channel);
    }

    private void serve(ChannelHandlerContext context, ChannelInboundHandler handler, ByteBuf in) {
        context.pipeline().addLast(handler);
        context.fireChannelRead(in);
        context.pipeline().remove(this);
    }

    private void refuse() {
        known = true;
        SslHandler handshake = channel.pipeline().get(SslHandler.class);
        if (handshake != null && !handshake.handshakeFuture().isSuccess()) {
            channel.close(); // An error could be sent only after the TLS handshake, and the slot is needed now.
            return;
        }
        channel.writeAndFlush(Unpooled.wrappedBuffer(FULL)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Refuses a TLS connection on a plaintext port, or a plaintext connection on a TLS port. */
    private void turnAway(ByteBuf in, String why) {
        known = true;
        heard = null;
        in.release();
        gate().refuse(why);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean ended = event instanceof ChannelInputShutdownEvent;
        boolean over = event == waited && !known;
        ByteBuf in = known || tls != null ? null : heard;
        if (in != null && !PeerProtocol.mayBeGreeting(in) && (ended || over)) {
            client(context, in, null); // no protocol has recognised the bytes so far, so assume RESP
            context.fireChannelReadComplete();
            context.fireUserEventTriggered(event);
        } else if (ended) {
            context.close();
        } else if (over) {
            refuse();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        known = true;
        if (heard != null) {
            heard.release();
            heard = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (Reason.isTheSystems(cause)) {
            log.debug("a connection was lost before its protocol was known: {}", Reason.of(cause));
        } else {
            log.error("closing a connection that can't be served", cause);
        }
        context.close();
    }
}
