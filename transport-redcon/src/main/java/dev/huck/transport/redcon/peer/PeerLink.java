package dev.huck.transport.redcon.peer;

import dev.huck.common.HostPort;
import dev.huck.raft.api.spi.Lane;
import dev.huck.transport.redcon.io.SharedSocketChannel;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending side of the link to one peer. The link connects when there is a frame to send, or when the peer has just
 * closed the connection. While the peer is unreachable, frames are dropped: the engine resends the messages that still
 * matter, and outdated frames would only delay them.
 *
 * <p>Frames are written to the socket in small chunks, so that entries can overtake a snapshot.
 *
 * <p>A host name may resolve to an outdated address, because the JVM or a name server caches the address after the peer
 * has moved. So, as in Redis Cluster, the host from which the peer itself connects is tried as well. That host is tried
 * last, because it may be a gateway. An address that never acknowledges a frame is also tried last the next time,
 * because another service may be listening there.
 */
@SuppressWarnings("ReferenceEquality")
public final class PeerLink {
    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 2000;
    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The maximum number of immediate reconnects after the peer closes the connection. One is not enough: a dying
     * process may still accept a connection, and a failed attempt is repeated with a weaker proof.
     */
    private static final int MAX_PROBES = 4;

    /**
     * Without an acknowledgement for this long, the peer is considered gone. Several times the usual acknowledgement
     * interval.
     */
    public static final long ACK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The shorter acknowledgement timeout that applies if the peer connects from a host other than the one this link is
     * connected to.
     */
    private static final long MOVED_PEER_ACK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final WriteBufferWaterMark WRITE_WATER_MARK = new WriteBufferWaterMark(64 << 10, 256 << 10);

    /**
     * Short frames are combined, and long frames split, into chunks of this size, so that a long frame is never copied
     * as a whole.
     */
    private static final int CHUNK_BYTES = 64 << 10;

    private final String address;
    private final EventLoop loop;
    private final ChannelFactory<? extends SocketChannel> channels;
    private final @Nullable InetAddress from;
    private final HostResolver resolver;
    private final long ackTimeoutNanos;
    private final boolean logsReachability;
    private final PeerHandshakeSettings handshake;
    private final Runnable unreachable;
    private final PeerSendQueue queue = new PeerSendQueue();
    private final DirectFrameWriter direct = new DirectFrameWriter();
    private final AtomicBoolean draining = new AtomicBoolean();
    private final Runnable drain = this::drain;

    // The following fields are only used by the event loop.
    private @Nullable HappyEyeballsConnector connector;

    private boolean closed;
    private @Nullable Channel channel;

    /** The link version of the current connection or attempt. */
    private int version;

    /** The link version to try next, because the peer has not completed the handshake of a better one; 0 for the best. */
    private int fallbackVersion;

    /** Whether the current attempt has reached a server. */
    private boolean hasReachedServer;

    /** The peer's host name and port; null before the first attempt, or if the peer's address is an IP literal. */
    private @Nullable HostPort name;

    /** The host from which the peer last connected. */
    private @Nullable InetAddress lastSourceHost;

    /** The address of the last connection that was closed because the peer sent no acknowledgement. */
    private @Nullable SocketAddress unresponsiveAddress;

    /** The frame that has been partially written. */
    private @Nullable OutboundFrame frame;

    /** Completes when the socket has taken all chunks so far; null before the first chunk of a connection. */
    private @Nullable ChannelFuture lastWrite;

    private long retryAt = System.nanoTime();
    private long backoffNanos = MIN_BACKOFF_NANOS;

    /** Whether the current outage has been logged. */
    private boolean isOutageLogged;
    /** How many more immediate reconnects may be made to find out whether the peer is alive. */
    private int probesLeft;

    /** When the first frame after the last acknowledgement was sent; 0 for none. */
    private long waitingSince;

    /**
     * Creates a link that is not connected yet.
     *
     * @param address host:port of the peer
     * @param from the local address from which to connect; null to let the operating system choose
     * @param ackTimeoutNanos nanoseconds without an acknowledgement after which the peer is considered gone
     * @param logsReachability whether to log when the peer becomes unreachable and when it returns
     * @param handshake the TLS and authentication steps between connecting and the first frame
     * @param unreachable runs whenever an attempt to connect has failed
     */
    public PeerLink(
            String address,
            EventLoop loop,
            ChannelFactory<? extends SocketChannel> channels,
            @Nullable InetAddress from,
            HostResolver resolver,
            long ackTimeoutNanos,
            boolean logsReachability,
            PeerHandshakeSettings handshake,
            Runnable unreachable) {
        this.address = address;
        this.loop = loop;
        this.channels = channels;
        this.from = from;
        this.resolver = resolver;
        this.ackTimeoutNanos = ackTimeoutNanos;
        this.logsReachability = logsReachability;
        this.handshake = handshake;
        this.unreachable = unreachable;
    }

    /** Sends or queues a frame, or drops it if its lane is full. May be called from any thread. */
    public void send(Lane lane, OutboundFrame frame) {
        boolean needsLoop;
        // The event loop ends the direct writes before it takes a frame from the queue, so no frame overtakes another.
        synchronized (queue) {
            boolean isWritten = queue.isEmpty() && direct.tryWrite(frame);
            needsLoop = isWritten ? direct.hasRemainder() : queue.offer(lane, frame);
        }
        if (needsLoop && !draining.getAndSet(true)) {
            execute(drain);
        }
    }

    /** Uses a new link for a single handshake. May be called from any thread. */
    public void handshakeAndClose() {
        execute(() -> {
            connect();
            closed = true;
        });
    }

    /**
     * Records that the peer has connected from this host. If the peer was unreachable, the link's backoff ends at once.
     * May be called from any thread.
     */
    public void heardFrom(InetAddress host) {
        execute(() -> {
            boolean moved = !host.equals(lastSourceHost);
            lastSourceHost = host;
            if (channel == null) {
                retryAt = System.nanoTime();
            }
            InetSocketAddress place = moved ? fallbackAddress() : null;
            if (connector != null && place != null) {
                connector.tryNext(place);
            }
        });
    }

    /** Sends the waiting frames and closes the link. May be called from any thread. */
    public void close() {
        execute(() -> {
            drain();
            closed = true;
            ReferenceCountUtil.release(direct.revoke());
            queue.clear();
            if (channel != null) {
                channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
        });
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            queue.clear(); // the transport is closed
        }
    }

    private void drain() {
        draining.set(false); // Reset the flag before polling the queue, so that later frames schedule their own drain.
        if (channel != null) {
            write(channel);
        } else if (closed || (connector == null && System.nanoTime() - retryAt < 0)) {
            queue.clear();
        } else if (connector == null) {
            connect();
        }
    }

    private void connect() {
        HostPort wanted;
        try {
            wanted = HostResolver.parse(address);
        } catch (IllegalArgumentException e) {
            onDisconnected(String.valueOf(e.getMessage()));
            return;
        }
        List<Integer> versions = handshake.versions();
        version = versions.contains(fallbackVersion) ? fallbackVersion : versions.get(0);
        hasReachedServer = false;
        name = HostResolver.isLiteral(wanted) ? null : wanted;
        HappyEyeballsConnector begun =
                new HappyEyeballsConnector(loop, this::connect, this::onConnected, this::onConnectFailed);
        connector = begun;
        begun.begin(fallbackAddress());
        resolver.resolve(
                wanted,
                loop,
                places -> begun.setCandidates(
                        candidateAddresses(places), "the name '" + wanted.host() + "' is not known"));
    }

    private List<InetSocketAddress> candidateAddresses(List<InetSocketAddress> named) {
        List<InetSocketAddress> places = new ArrayList<>(named);
        InetSocketAddress last = fallbackAddress();
        if (last != null && !places.contains(last)) {
            places.add(last);
        }
        places.sort(Comparator.comparing(place -> place.equals(unresponsiveAddress)));
        return places;
    }

    /**
     * Returns the peer's port at the host from which the peer last connected; null if that is unknown or the peer has
     * no host name.
     */
    private @Nullable InetSocketAddress fallbackAddress() {
        return lastSourceHost == null || name == null ? null : new InetSocketAddress(lastSourceHost, name.port());
    }

    private ChannelFuture connect(InetSocketAddress place) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channelFactory(channels)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_WATER_MARK)
                .handler(new AckHandler());
        ChannelFuture connected =
                from != null && place.getAddress() instanceof Inet4Address host && host.isLoopbackAddress()
                        ? bootstrap.connect(place, new InetSocketAddress(from, 0))
                        : bootstrap.connect(place);
        connected.addListener(done -> hasReachedServer |= done.isSuccess());
        return handshake.handshake(connected, address, version);
    }

    private void onConnected(Channel connected) {
        connector = null;
        if (closed) {
            connected.close();
            return;
        }
        channel = connected;
        waitingSince = 0;
        if (version == PeerProtocol.VERSION) {
            handshake.connectedWithoutProof(address);
            ByteBuf greeting = connected.alloc().buffer(PeerProtocol.GREETING_LENGTH);
            PeerProtocol.writeGreeting(greeting, PeerProtocol.VERSION);
            connected.write(greeting, connected.voidPromise());
        }
        write(connected);
    }

    private void onConnectFailed(String reason) {
        onDisconnected(reason);
        if (fallbackVersion != 0) {
            probe();
        } else if (!closed) {
            probesLeft = 0;
            unreachable.run();
        }
    }

    private void probe() {
        if (probesLeft > 0 && !closed) {
            probesLeft--;
            connect();
        }
    }

    /** Returns the link version that follows the current one; 0 if there is none. */
    private int weakerVersion() {
        List<Integer> versions = handshake.versions();
        int next = versions.indexOf(version) + 1;
        return next > 0 && next < versions.size() ? versions.get(next) : 0;
    }

    private void onDisconnected(String reason) {
        fallbackVersion = channel == null && hasReachedServer ? weakerVersion() : 0;
        connector = null;
        channel = null;
        frame = null;
        lastWrite = null;
        ReferenceCountUtil.release(direct.revoke());
        retryAt = System.nanoTime() + backoffNanos;
        backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
        queue.clear();
        if (logsReachability && !isOutageLogged && !closed && fallbackVersion == 0) {
            isOutageLogged = true;
            log.warn("can't reach peer {}: {}; retrying", address, reason);
        }
    }

    private void acknowledged() {
        direct.expire(); // The next frame begins the wait for the next acknowledgement.
        probesLeft = MAX_PROBES;
        waitingSince = 0;
        unresponsiveAddress = null;
        backoffNanos = MIN_BACKOFF_NANOS;
        if (isOutageLogged) {
            isOutageLogged = false;
            log.info("peer {} is reachable again", address);
        }
    }

    private void write(Channel to) {
        long waited = waitingSince == 0 ? 0 : System.nanoTime() - waitingSince;
        if (waited > ackTimeoutNanos || (waited > MOVED_PEER_ACK_TIMEOUT_NANOS && hasPeerMoved(to))) {
            unresponsiveAddress = to.remoteAddress();
            closeConnection(to, "the peer acknowledges nothing");
            return;
        }
        ByteBuf piece = direct.revoke();
        if (piece == null && to.isWritable()) {
            piece = nextChunk(to);
        }
        if (piece != null && waitingSince == 0) {
            waitingSince = System.nanoTime();
        }
        while (piece != null) {
            lastWrite = to.write(piece).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
            piece = to.isWritable() ? nextChunk(to) : null;
        }
        to.flush(); // May call this method again, which then writes further chunks.
        boolean isIdle = to == channel && frame == null && lastWrite != null && lastWrite.isSuccess();
        if (isIdle && waitingSince != 0 && to instanceof SharedSocketChannel idle) {
            // After this deadline, frames pass through this method again, which notices a missing acknowledgement.
            long timeout = name == null ? ackTimeoutNanos : Math.min(ackTimeoutNanos, MOVED_PEER_ACK_TIMEOUT_NANOS);
            direct.allow(idle, waitingSince + timeout);
        }
    }

    /** Whether the peer connects from a host other than the one this link is connected to. */
    private boolean hasPeerMoved(Channel to) {
        InetSocketAddress place = fallbackAddress();
        return place != null && !place.equals(to.remoteAddress());
    }

    /** Returns the next bytes to send: several short frames, or a chunk of a long frame; null for none. */
    private @Nullable ByteBuf nextChunk(Channel to) {
        ByteBuf piece = null;
        while (piece == null || piece.readableBytes() < CHUNK_BYTES) {
            OutboundFrame current = frame;
            boolean begins = current == null;
            if (current == null) {
                current = queue.poll();
                if (current == null) {
                    break;
                }
                frame = current;
            }
            if (piece == null) {
                piece = to.alloc().directBuffer(Math.min(CHUNK_BYTES, current.remaining()) + Integer.BYTES);
            }
            if (begins) {
                piece.writeInt(current.remaining());
            }
            current.writeTo(piece, Math.max(0, CHUNK_BYTES - piece.readableBytes()));
            if (current.remaining() == 0) {
                frame = null;
            }
        }
        return piece;
    }

    /** Closes a connection. Later events of that connection are ignored. */
    private void closeConnection(Channel from, String reason) {
        if (channel == from) {
            onDisconnected(reason);
        }
        from.close();
    }

    /**
     * Handles a connection that the peer has closed. If the connection had been working, the peer may have died, which
     * only a reconnect can show. The engine needs to know at once, because until then elements are popped for the
     * peer's blocked clients.
     */
    private void onClosedByPeer(Channel from, String reason) {
        boolean wasInUse = channel == from;
        closeConnection(from, reason);
        if (wasInUse) {
            probe();
        }
    }

    /** Handles the acknowledgements and refusals that the peer sends back. */
    private final class AckHandler extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            try {
                if (PeerRefusal.begins(in)) {
                    closeConnection(
                            context.channel(),
                            "the server at that address is not a Huck node, or refuses this node: "
                                    + PeerRefusal.read(in));
                    return;
                }
                while (in.isReadable()) {
                    if (in.readByte() != PeerProtocol.ACK) {
                        closeConnection(context.channel(), "the server at that address is not a Huck node");
                        return;
                    }
                }
                if (context.channel() == channel) {
                    acknowledged();
                }
            } finally {
                in.release();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (context.channel() == channel && context.channel().isWritable()) {
                write(context.channel());
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            onClosedByPeer(context.channel(), "it has closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            onClosedByPeer(context.channel(), handshake.describeError(cause));
        }
    }
}
