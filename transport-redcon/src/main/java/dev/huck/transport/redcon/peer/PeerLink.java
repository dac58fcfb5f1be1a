package dev.huck.transport.redcon.peer;

import dev.huck.raft.api.internal.HostPort;
import dev.huck.raft.api.spi.Lane;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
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
 * The sending side of the link to one peer. It connects when there is something to send, or the peer has just hung up.
 * While the peer can't be reached, frames are dropped: the engine repeats what still matters, and outdated frames would
 * only be in the way.
 *
 * <p>Frames are written to the socket in small pieces, so that entries can overtake a snapshot.
 *
 * <p>A host name may resolve to an outdated address, because the JVM or a name server caches it after the peer has
 * moved. So, as in Redis Cluster, the host from which the peer itself connects is tried as well. It is tried last,
 * because it may be a gateway. A place that never acknowledges anything is also tried last the next time, as another
 * service may be listening there.
 */
public final class PeerLink {
    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);
    private static final int CONNECT_MILLIS = 2000;
    private static final long FIRST_RETRY = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LAST_RETRY = TimeUnit.SECONDS.toNanos(1);

    /** A process that is dying may still accept a connection, and a failed attempt is repeated without the secret. */
    private static final int PROBES = 4;

    /** Without an acknowledgement for this long, the peer is considered gone. Several times the usual interval. */
    public static final long SILENCE = TimeUnit.SECONDS.toNanos(5);

    /** The same if the peer connects from a different host than the one that this link is connected to. */
    private static final long SILENCE_ELSEWHERE = TimeUnit.SECONDS.toNanos(2);

    private static final WriteBufferWaterMark AHEAD = new WriteBufferWaterMark(64 << 10, 256 << 10);

    /**
     * Short frames are combined and long ones split into pieces of this size, so that a long frame is never copied as a
     * whole.
     */
    private static final int PIECE = 64 << 10;

    private final String address;
    private final EventLoop loop;
    private final Class<? extends SocketChannel> kind;
    private final @Nullable InetAddress from;
    private final Resolver resolver;
    private final long silence;
    private final boolean tells;
    private final Way way;
    private final Runnable unreachable;
    private final LaneQueue queue = new LaneQueue();
    private final AtomicBoolean draining = new AtomicBoolean();
    private final Runnable drain = this::drain;

    // The following fields are only used by the event loop.
    private @Nullable Search search;

    private boolean closed;
    private @Nullable Channel channel;

    /** Whether to prove the secret. */
    private boolean proves;

    /** Resolves the peer's name; null before the first attempt, or if the address is not a name. */
    private @Nullable HostPort name;

    /** The host from which the peer last connected. */
    private @Nullable InetAddress speaksFrom;

    /** Where this link was connected when it was last closed without an acknowledgement. */
    private @Nullable SocketAddress silent;

    /** The frame that has been partially written. */
    private @Nullable Frame frame;

    private long retryAt = System.nanoTime();
    private long retryAfter = FIRST_RETRY;

    /** Whether the current outage has been logged. */
    private boolean outage;
    /** How often it may still connect at once, to find out if the peer is there. */
    private int probes;

    /** When the first frame after the last acknowledgement was sent; 0 for none. */
    private long waitingSince;

    /**
     * Creates a link that is not connected yet.
     *
     * @param address host:port of the peer
     * @param from the address from which to connect; null to leave it to the system
     * @param silence nanoseconds without an acknowledgement after which the peer is considered gone
     * @param tells whether to log when the peer becomes unreachable and when it returns
     * @param way what happens between connecting and the first frame
     * @param unreachable runs whenever an attempt to connect has failed
     */
    public PeerLink(
            String address,
            EventLoop loop,
            Class<? extends SocketChannel> kind,
            @Nullable InetAddress from,
            Resolver resolver,
            long silence,
            boolean tells,
            Way way,
            Runnable unreachable) {
        this.address = address;
        this.loop = loop;
        this.kind = kind;
        this.from = from;
        this.resolver = resolver;
        this.silence = silence;
        this.tells = tells;
        this.way = way;
        this.unreachable = unreachable;
        this.proves = way.canProve();
    }

    /** Any thread. */
    public void send(Lane lane, Frame frame) {
        if (queue.offer(lane, frame) && !draining.getAndSet(true)) {
            execute(drain);
        }
    }

    /**
     * The peer has connected from this host. If it could not be reached before, this link tries again at once. Any
     * thread.
     */
    public void heardFrom(InetAddress host) {
        execute(() -> {
            boolean moved = !host.equals(speaksFrom);
            speaksFrom = host;
            if (channel == null) {
                retryAt = System.nanoTime();
            }
            InetSocketAddress place = moved ? placeOfLastResort() : null;
            if (search != null && place != null) {
                search.also(place);
            }
        });
    }

    /** Sends the waiting frames and closes. Any thread. */
    public void close() {
        execute(() -> {
            drain();
            closed = true;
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
        draining.set(false); // before polling, so that later frames schedule a drain of their own
        if (channel != null) {
            write(channel);
        } else if (closed || (search == null && System.nanoTime() - retryAt < 0)) {
            queue.clear();
        } else if (search == null) {
            connect();
        }
    }

    private void connect() {
        HostPort wanted;
        try {
            wanted = Resolver.parse(address);
        } catch (IllegalArgumentException e) {
            down(String.valueOf(e.getMessage()));
            return;
        }
        name = Resolver.isLiteral(wanted) ? null : wanted;
        Search begun = new Search(loop, this::connect, this::up, this::failed);
        search = begun;
        begun.begin(placeOfLastResort());
        resolver.resolve(
                wanted, loop, places -> begun.among(inOrder(places), "the name '" + wanted.host() + "' is not known"));
    }

    private List<InetSocketAddress> inOrder(List<InetSocketAddress> named) {
        List<InetSocketAddress> places = new ArrayList<>(named);
        InetSocketAddress last = placeOfLastResort();
        if (last != null && !places.contains(last)) {
            places.add(last);
        }
        places.sort(Comparator.comparing(place -> place.equals(silent)));
        return places;
    }

    /** Returns the peer's port at the host from which it connects. */
    private @Nullable InetSocketAddress placeOfLastResort() {
        return speaksFrom == null || name == null ? null : new InetSocketAddress(speaksFrom, name.port());
    }

    private ChannelFuture connect(InetSocketAddress place) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(kind)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, AHEAD)
                .handler(new Acknowledgements());
        ChannelFuture connected =
                from != null && place.getAddress() instanceof Inet4Address host && host.isLoopbackAddress()
                        ? bootstrap.connect(place, new InetSocketAddress(from, 0))
                        : bootstrap.connect(place);
        return way.open(connected, address, proves);
    }

    private void up(Channel connected) {
        search = null;
        if (closed) {
            connected.close();
            return;
        }
        channel = connected;
        waitingSince = 0;
        if (!proves) {
            ByteBuf greeting = connected.alloc().buffer(PeerProtocol.GREETING_LENGTH);
            PeerProtocol.writeGreeting(greeting, PeerProtocol.VERSION);
            connected.write(greeting, connected.voidPromise());
        }
        write(connected);
    }

    private void failed(String reason) {
        down(reason);
        if (triesOtherwise()) {
            probe();
        } else if (!closed) {
            probes = 0;
            unreachable.run();
        }
    }

    private void probe() {
        if (probes > 0 && !closed) {
            probes--;
            connect();
        }
    }

    /** Whether the next attempt goes without the secret, after one with it has failed. */
    private boolean triesOtherwise() {
        return way.canProve() && !proves;
    }

    private void down(String reason) {
        // A peer that can't prove the secret yet is only found out by trying.
        proves = way.canProve() && (way.mustProve() || channel != null || !proves);
        search = null;
        channel = null;
        frame = null;
        retryAt = System.nanoTime() + retryAfter;
        retryAfter = Math.min(2 * retryAfter, LAST_RETRY);
        queue.clear();
        if (tells && !outage && !closed && !triesOtherwise()) {
            outage = true;
            log.warn("can't reach peer {}: {}; retrying", address, reason);
        }
    }

    private void acknowledged() {
        probes = PROBES;
        waitingSince = 0;
        silent = null;
        retryAfter = FIRST_RETRY;
        if (outage) {
            outage = false;
            log.info("peer {} is reachable again", address);
        }
    }

    private void write(Channel to) {
        long waited = waitingSince == 0 ? 0 : System.nanoTime() - waitingSince;
        if (waited > silence || (waited > SILENCE_ELSEWHERE && leadsElsewhere(to))) {
            silent = to.remoteAddress();
            lost(to, "it acknowledges nothing");
            return;
        }
        ByteBuf piece = to.isWritable() ? piece(to) : null;
        if (piece != null && waitingSince == 0) {
            waitingSince = System.nanoTime();
        }
        while (piece != null) {
            to.write(piece, to.voidPromise());
            piece = to.isWritable() ? piece(to) : null;
        }
        to.flush();
    }

    /** Whether the peer connects from a different host than its name resolved to. */
    private boolean leadsElsewhere(Channel to) {
        InetSocketAddress place = placeOfLastResort();
        return place != null && !place.equals(to.remoteAddress());
    }

    /** Returns the next bytes to send: several short frames, or a piece of a long one; null for none. */
    private @Nullable ByteBuf piece(Channel to) {
        ByteBuf piece = null;
        while (piece == null || piece.readableBytes() < PIECE) {
            Frame current = frame;
            boolean begins = current == null;
            if (current == null) {
                current = queue.poll();
                if (current == null) {
                    break;
                }
                frame = current;
            }
            if (piece == null) {
                piece = to.alloc().directBuffer(Math.min(PIECE, current.remaining()) + Integer.BYTES);
            }
            if (begins) {
                piece.writeInt(current.remaining());
            }
            current.writeTo(piece, Math.max(0, PIECE - piece.readableBytes()));
            if (current.remaining() == 0) {
                frame = null;
            }
        }
        return piece;
    }

    /** Closes a connection. Later events of it are ignored. */
    private void lost(Channel from, String reason) {
        if (channel == from) {
            down(reason);
        }
        from.close();
    }

    /**
     * The peer has closed a connection. If it had been working, the peer may have died, and the engine wants to know at
     * once: until then, things are taken for its clients that wait. Only an attempt to connect can tell.
     */
    private void ended(Channel from, String reason) {
        boolean wasInUse = channel == from;
        lost(from, reason);
        if (wasInUse) {
            probe();
        }
    }

    /** Handles what the peer sends back. */
    private final class Acknowledgements extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            try {
                if (Refusal.begins(in)) {
                    lost(
                            context.channel(),
                            "what listens there is not a Huck node, or refuses this one: " + Refusal.read(in));
                    return;
                }
                while (in.isReadable()) {
                    if (in.readByte() != PeerProtocol.ACK) {
                        lost(context.channel(), "what listens there is not a Huck node");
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
            ended(context.channel(), "it has closed the connection");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            ended(context.channel(), way.reason(cause));
        }
    }
}
