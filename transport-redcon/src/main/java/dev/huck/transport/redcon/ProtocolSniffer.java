package dev.huck.transport.redcon;

import dev.huck.raft.api.spi.Protocol;
import dev.huck.transport.redcon.ConnectionLimiter.ConnectionSlot;
import dev.huck.transport.redcon.client.ClientRegistry;
import dev.huck.transport.redcon.io.ChannelTimers;
import dev.huck.transport.redcon.io.SocketErrors;
import dev.huck.transport.redcon.peer.PeerProtocol;
import dev.huck.transport.redcon.service.ProtocolDetector;
import dev.huck.transport.redcon.tls.TlsClientHello;
import dev.huck.transport.redcon.tls.TlsManager;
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
    private static final long RESERVED_SLOT_TIMEOUT_SECONDS = 1;

    /** How long a client beyond the connection limit is served. Enough for a health check or a few commands. */
    private static final long OVERFLOW_CLIENT_SECONDS = 5;

    private static final byte[] MAX_CLIENTS_REPLY =
            ("-" + ClientRegistry.MAX_CLIENTS_ERROR + "\r\n").getBytes(StandardCharsets.US_ASCII);

    private final ConnectionHandlerFactory handlers;
    private final ClientRegistry clients;
    private final ProtocolDetector detector;
    private final SocketChannel channel;
    private final ConnectionSlot slot;

    /** The bytes received so far, while they do not suffice to identify the protocol; otherwise null. */
    private @Nullable ByteBuf buffered;

    /** The event that is fired when the time to complete {@link #buffered} has expired. */
    private @Nullable Object timeoutEvent;

    /** The TLS configuration, until the TLS handler has been installed; null afterwards, and without TLS. */
    private @Nullable TlsManager tls;

    private boolean isDecided;

    /**
     * Creates the first handler of an accepted connection.
     *
     * @param protocols the protocols that clients may speak besides RESP
     */
    ProtocolSniffer(SocketChannel channel, ConnectionHandlerFactory handlers, List<Protocol> protocols) {
        this.channel = channel;
        this.slot =
                handlers.limiter().new ConnectionSlot(() -> channel.eventLoop().execute(this::onEvicted));
        this.handlers = handlers;
        this.clients = handlers.clients();
        this.detector = new ProtocolDetector(protocols);
        this.tls = handlers.handshake().tls();
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!slot.acquire()) {
            refuseAsFull();
        } else if (!slot.isClientSlot()) {
            ChannelTimers.schedule(
                    channel, this::onReservedSlotTimeout, RESERVED_SLOT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        channel.closeFuture().addListener(closed -> slot.release());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (isDecided) {
            in.release(); // the connection was refused and is being closed
            return;
        }
        if (buffered != null) {
            buffered.writeBytes(in);
            in.release();
            in = buffered;
        }
        if (tls != null) {
            startTls(context, in, tls);
            return;
        }
        if (PeerProtocol.mayBeGreeting(in)) {
            if (in.readableBytes() < PeerProtocol.GREETING_LENGTH) {
                awaitMoreBytes(context, in);
            } else {
                servePeer(context, in);
            }
            return;
        }
        Protocol protocol = detector.detect(in);
        if (protocol == null && detector.isUndecided()) {
            awaitMoreBytes(context, in);
        } else {
            serveClient(context, in, protocol);
        }
    }

    private void awaitMoreBytes(ChannelHandlerContext context, ByteBuf in) {
        if (buffered == null) {
            buffered = in;
            long limit = handlers.options().partialCommandTimeout().toNanos();
            if (limit > 0) {
                Object event = new Object();
                timeoutEvent = event;
                // The timeout is fired as a pipeline event, so that its exceptions reach exceptionCaught.
                ChannelTimers.schedule(
                        channel, () -> context.pipeline().fireUserEventTriggered(event), limit, TimeUnit.NANOSECONDS);
            }
        }
    }

    private void onReservedSlotTimeout() {
        if (!isDecided) {
            refuseAsFull();
        }
    }

    /** Called when this connection's slot has been given to a newer connection. */
    private void onEvicted() {
        if (isDecided) {
            // The connection belongs to a client over the limit, or to a peer that has not authenticated yet.
            channel.close();
        } else {
            refuseAsFull();
        }
    }

    /** Installs the TLS handler before this handler, which then receives the decrypted bytes. */
    private void startTls(ChannelHandlerContext context, ByteBuf in, TlsManager with) {
        if (!TlsClientHello.isTlsHandshake(in)) {
            refuseTlsMismatch(in, "this port speaks only TLS (redis-cli: --tls, nodes: --tls-cert)");
            return;
        }
        if (!TlsClientHello.isComplete(in)) {
            awaitMoreBytes(context, in);
            return;
        }
        buffered = null;
        timeoutEvent = null;
        tls = null;
        boolean isPeer = TlsClientHello.offersPeerProtocol(in);
        if (!isPeer && !slot.isClientSlot() && !slot.moveToOverflow()) {
            isDecided = true;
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
    private void serveClient(ChannelHandlerContext context, ByteBuf in, @Nullable Protocol protocol) {
        if (protocol == null && TlsClientHello.isTlsHandshake(in)) {
            refuseTlsMismatch(in, "this node does not speak TLS (--tls-cert)");
            return;
        }
        isDecided = true;
        buffered = null;
        boolean isOverLimit = !slot.isClientSlot();
        if (isOverLimit && !slot.moveToOverflow()) {
            in.release();
            refuseAsFull();
            return;
        }
        if (clients.isStopped()) {
            in.release();
            context.close();
            return;
        }
        ChannelInboundHandler handler;
        try {
            handler = protocol == null
                    ? handlers.newRespHandler(channel, isOverLimit)
                    : handlers.newServiceHandler(channel, protocol::connected);
        } catch (RuntimeException e) {
            in.release();
            throw e;
        }
        if (isOverLimit) {
            ChannelTimers.schedule(channel, channel::close, OVERFLOW_CLIENT_SECONDS, TimeUnit.SECONDS);
        }
        serve(context, handler, in);
    }

    private void servePeer(ChannelHandlerContext context, ByteBuf in) {
        isDecided = true;
        buffered = null;
        int version = PeerProtocol.version(in);
        ChannelInboundHandler handler = admission().admit(version);
        if (handler == null) {
            in.release();
        } else {
            in.skipBytes(PeerProtocol.GREETING_LENGTH);
            serve(context, handler, in);
        }
    }

    private PeerAdmission admission() {
        return new PeerAdmission(handlers, slot, channel);
    }

    private void serve(ChannelHandlerContext context, ChannelInboundHandler handler, ByteBuf in) {
        context.pipeline().addLast(handler);
        context.fireChannelRead(in);
        context.pipeline().remove(this);
    }

    private void refuseAsFull() {
        isDecided = true;
        SslHandler handshake = channel.pipeline().get(SslHandler.class);
        clients.traffic().countRejected();
        if (handshake != null && !handshake.handshakeFuture().isSuccess()) {
            channel.close(); // An error could be sent only after the TLS handshake, and the slot is needed now.
            return;
        }
        channel.writeAndFlush(Unpooled.wrappedBuffer(MAX_CLIENTS_REPLY)).addListener(ChannelFutureListener.CLOSE);
    }

    /** Refuses a TLS connection on a plaintext port, or a plaintext connection on a TLS port. */
    private void refuseTlsMismatch(ByteBuf in, String why) {
        isDecided = true;
        buffered = null;
        in.release();
        admission().refuse(why);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean ended = event instanceof ChannelInputShutdownEvent;
        boolean over = event == timeoutEvent && !isDecided;
        ByteBuf in = isDecided || tls != null ? null : buffered;
        if (in != null && !PeerProtocol.mayBeGreeting(in) && (ended || over)) {
            serveClient(context, in, null); // no protocol has recognised the bytes so far, so assume RESP
            context.fireChannelReadComplete();
            context.fireUserEventTriggered(event);
        } else if (ended) {
            context.close();
        } else if (over) {
            refuseAsFull();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        isDecided = true;
        if (buffered != null) {
            buffered.release();
            buffered = null;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (SocketErrors.isConnectionError(cause)) {
            log.debug("a connection was lost before its protocol was known: {}", SocketErrors.describe(cause));
        } else {
            log.error("closing a connection that can't be served", cause);
        }
        context.close();
    }
}
