package dev.huck.transport.redcon;

import dev.huck.common.HostPort;
import dev.huck.common.NumberSetting;
import dev.huck.common.PeerPasswords;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.LiveSetting;
import dev.huck.raft.api.spi.Protocol;
import dev.huck.raft.api.spi.Transport;
import dev.huck.transport.redcon.client.ClientRegistry;
import dev.huck.transport.redcon.client.MovingPushMessageSender;
import dev.huck.transport.redcon.client.RespConnectionCommands;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.IoThreads;
import dev.huck.transport.redcon.io.LargeMessageExecutor;
import dev.huck.transport.redcon.io.LogMessageRateLimiter;
import dev.huck.transport.redcon.io.SocketErrors;
import dev.huck.transport.redcon.io.TcpKeepAlive;
import dev.huck.transport.redcon.peer.HostResolver;
import dev.huck.transport.redcon.peer.OutboundFrame;
import dev.huck.transport.redcon.peer.PeerHandshakeSettings;
import dev.huck.transport.redcon.peer.PeerLink;
import dev.huck.transport.redcon.peer.PeerSecret;
import dev.huck.transport.redcon.tls.TlsManager;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The Netty transport: one port that accepts clients and peers, and outgoing links to other nodes. */
final class RedconTransport implements Transport, PeerPasswords.Carrier {
    private static final int BACKLOG = 1024;
    private static final long CLOSE_TIMEOUT_MILLIS = 1000;

    /** The write buffer holds a whole batch of replies, so that reading is not paused and resumed for each reply. */
    private static final WriteBufferWaterMark REPLY_WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    /**
     * The maximum number of unsent bytes that the kernel buffers per connection, in addition to the bytes in flight. By
     * default it would buffer megabytes for each client that does not read.
     */
    private static final long MAX_KERNEL_UNSENT_BYTES = 128 << 10;

    /**
     * Limits the size of a socket read, and so of a batch. Large enough for thousands of commands to share a quorum
     * round, and small enough that the replies to a batch of read commands don't exceed a client's output limit.
     */
    private static final RecvByteBufAllocator READ_ALLOCATOR =
            new AdaptiveRecvByteBufAllocator(64, 2048, 64 << 10).maxMessagesPerRead(1);

    private final Options options;
    private final ClientRegistry clients;
    private final MovingPushMessageSender movingNotifier;
    private final RespConnectionCommands commands;
    private final IoThreads threads = IoThreads.open();

    /** The threads of the links to peers. With TLS, only an event loop may write, so the links use the other threads. */
    private final IoThreads linkThreads;

    private final HostResolver resolver = new HostResolver();
    private final LargeMessageExecutor largeMessageExecutor = new LargeMessageExecutor();
    private final ConcurrentHashMap<String, PeerLink> links = new ConcurrentHashMap<>();

    /** Separate links for control frames such as heartbeats, so that long commands do not delay them. */
    private final ConcurrentHashMap<String, PeerLink> controlLinks = new ConcurrentHashMap<>();

    /** Separate links for probes, because a packet that is too large for the network stalls its connection. */
    private final ConcurrentHashMap<String, PeerLink> probeLinks = new ConcurrentHashMap<>();

    /** All accepted connections: clients, peers, and those whose kind is not known yet. */
    private final ChannelGroup accepted =
            new DefaultChannelGroup(threads.group().next());

    private final AtomicBoolean closed = new AtomicBoolean();
    private final List<Protocol> protocols;
    private volatile @Nullable ConnectionHandlerFactory handlers;
    private final Channel port;

    /** The ports that speak Redis Cluster. */
    private final List<Channel> clusterPorts = new ArrayList<>();

    private final String address;
    final @Nullable TlsManager tls;
    private final @Nullable PeerSecret secret;
    private volatile @Nullable PeerPasswords passwords;

    /**
     * The host name from which each peer address was resolved, because certificates are usually issued for names rather
     * than addresses.
     */
    private final ConcurrentHashMap<String, String> hostNamesByAddress = new ConcurrentHashMap<>();

    /**
     * The local address for connections to other nodes on this host, so that they see which loopback address this node
     * uses; null to let the operating system choose.
     */
    private final @Nullable InetAddress localAddress;

    private RedconTransport(
            Options options, List<Protocol> protocols, HostPort wanted, InetAddress host, @Nullable TlsManager tls)
            throws IOException {
        this.options = options;
        this.tls = tls;
        this.linkThreads = tls == null ? IoThreads.openForLinks() : threads;
        this.secret = PeerSecret.of(options);
        this.protocols = protocols;
        this.clients = new ClientRegistry(options);
        this.movingNotifier = new MovingPushMessageSender(clients, options.redirect());
        this.commands = new RespConnectionCommands(clients, options, this::isMasterAt, this::disconnectClientsOf);
        this.port = bind(wanted, host);
        for (int i = 0; i < options.clusterPortCount(); i++) {
            clusterPorts.add(bind(new HostPort(wanted.host(), options.clusterPort() + i), host));
        }
        boolean chosen = host instanceof Inet4Address
                && host.isLoopbackAddress()
                && !host.equals(InetAddress.getLoopbackAddress());
        this.localAddress = chosen ? host : null;
        int real = ((InetSocketAddress) port.localAddress()).getPort();
        this.address = new HostPort(wanted.host(), real).toString();
    }

    /**
     * Creates the transport and binds its port.
     *
     * @param protocols the protocols that clients may speak besides RESP
     */
    static Transport open(Options options, List<Protocol> protocols) throws IOException {
        HostPort wanted;
        try {
            wanted = HostResolver.parse(options.address());
        } catch (IllegalArgumentException e) {
            throw new HuckException.StartFailed("ERR " + e.getMessage(), e);
        }
        InetAddress host;
        try {
            host = InetAddress.getByName(wanted.host());
        } catch (UnknownHostException e) {
            throw new IOException("can't listen on " + wanted + ": the host is not known", e);
        }
        return new RedconTransport(options, protocols, wanted, host, tls(options));
    }

    private static @Nullable TlsManager tls(Options options) {
        try {
            return options.usesTls() ? TlsManager.open(options) : null;
        } catch (IOException | GeneralSecurityException e) {
            throw new HuckException.StartFailed("ERR no TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Binds the port immediately, so that a port in use is reported at once. Connections are only accepted after {@link
     * #start}.
     */
    @SuppressWarnings("deprecation") // Netty 4.1 knows the option by its old name only
    private Channel bind(HostPort wanted, InetAddress host) throws IOException {
        ServerBootstrap server = new ServerBootstrap().group(threads.group()).channel(threads.server());
        if (threads.server() == EpollServerSocketChannel.class) {
            server.childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, MAX_KERNEL_UNSENT_BYTES);
        }
        ChannelFuture bound = server.option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.RCVBUF_ALLOCATOR, READ_ALLOCATOR)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, REPLY_WATER_MARK)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                })
                .bind(host, wanted.port())
                .awaitUninterruptibly();
        Throwable failure = bound.cause();
        if (failure != null) {
            shutDown();
            throw new IOException("can't listen on " + wanted + ": " + SocketErrors.describe(failure), failure);
        }
        return bound.channel();
    }

    private void accept(SocketChannel channel) {
        ConnectionHandlerFactory started = handlers;
        if (started == null || closed.get()) {
            channel.close();
            return;
        }
        accepted.add(channel);
        TcpKeepAlive.enable(channel);
        channel.pipeline().addLast(new ProtocolSniffer(channel, started, protocols));
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public void use(PeerPasswords passwords) {
        this.passwords = passwords;
    }

    @Override
    public void handshake(String peer) {
        if (!closed.get()) {
            link(peer, false).handshakeAndClose();
        }
    }

    @Override
    public void start(Gateway engine) {
        clients.firstId(engine.firstClientId());
        clients.watchFiles();
        handlers = new ConnectionHandlerFactory(
                engine,
                handshakeSettings(""),
                options,
                clients,
                new ConnectionLimiter(clients),
                commands,
                largeMessageExecutor,
                new LogMessageRateLimiter(),
                this::onPeerHeard);
        protocols.forEach(protocol -> protocol.transportStarted(engine));
        port.config().setAutoRead(true);
        clusterPorts.forEach(each -> each.config().setAutoRead(true));
    }

    @Override
    public void send(String peer, Lane lane, byte[] frame) {
        send(peer, lane, OutboundFrame.of(frame));
    }

    @Override
    public void send(String peer, Lane lane, List<ByteBuffer> parts) {
        send(peer, lane, OutboundFrame.of(parts));
    }

    @Override
    public void send(String peer, Lane lane, long group, List<ByteBuffer> parts) {
        send(peer, lane, OutboundFrame.of(group, parts));
    }

    @Override
    public void sendProbe(String peer, byte[] frame) {
        if (!closed.get()) {
            probeLinks.computeIfAbsent(peer, to -> link(to, false)).send(Lane.APPEND, OutboundFrame.of(frame));
        }
    }

    private void send(String peer, Lane lane, OutboundFrame frame) {
        if (!closed.get()) {
            boolean isUrgent = lane == Lane.CONTROL;
            (isUrgent ? controlLinks : links)
                    .computeIfAbsent(peer, to -> link(to, isUrgent))
                    .send(lane, frame);
        }
    }

    /**
     * Creates a link to a peer. Each peer has an ordinary link, a control link and one for probes. Only one of them reports
     * whether the peer is reachable.
     */
    private PeerLink link(String peer, boolean reportsReachability) {
        EventLoop loop = linkThreads.group().next();
        String host = HostPort.parse(peer).map(HostPort::host).orElse("");
        PeerHandshakeSettings handshake = handshakeSettings(hostNamesByAddress.getOrDefault(peer, host));
        Runnable unreachable = reportsReachability ? () -> unreachable(peer) : () -> {};
        return new PeerLink(
                peer,
                loop,
                linkThreads.client(),
                localAddress,
                resolver,
                PeerLink.ACK_TIMEOUT_NANOS,
                reportsReachability,
                handshake,
                unreachable);
    }

    private void unreachable(String peer) {
        ConnectionHandlerFactory started = handlers;
        if (started != null) {
            started.gateway().unreachable(peer);
        }
    }

    /**
     * Returns the settings for the handshake with a peer.
     *
     * @param certificateHost the host for which the peer's certificate must be valid
     */
    private PeerHandshakeSettings handshakeSettings(String certificateHost) {
        return new PeerHandshakeSettings(options.advertise().orElse(address), certificateHost, tls, secret, passwords);
    }

    private int disconnectClientsOf(String user) {
        ConnectionHandlerFactory started = handlers;
        return started == null ? 0 : started.gateway().disconnectClientsOf(user);
    }

    private boolean isMasterAt(int clusterPortIndex) {
        ConnectionHandlerFactory started = handlers;
        return started != null && started.gateway().isMasterAt(clusterPortIndex);
    }

    private void onPeerHeard(String peer, InetAddress host) {
        for (PeerLink link : new PeerLink[] {controlLinks.get(peer), links.get(peer), probeLinks.get(peer)}) {
            if (link != null) {
                link.heardFrom(host);
            }
        }
    }

    @Override
    public CompletionStage<List<String>> places(String peer) {
        HostPort wanted;
        try {
            wanted = HostResolver.parse(peer);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedFuture(List.of(peer)); // the link to that peer logs the invalid address
        }
        CompletableFuture<List<String>> places = new CompletableFuture<>();
        resolver.resolve(
                wanted,
                Runnable::run,
                found -> places.complete(found.stream()
                        .filter(place -> !(skipsItself(found.size()) && isOwnAddress(place)))
                        .map(place -> resolvedAddress(wanted, place))
                        .toList()));
        return places;
    }

    /**
     * Whether this node leaves its own address out of a name's addresses. With a secret or a password, a node refuses a link from itself, and warns. That
     * warning helps only if the node has nothing else to join.
     */
    private boolean skipsItself(int addressCount) {
        return (secret != null || options.password().isPresent())
                && (addressCount > 1
                        || options.expect() > 0
                        || options.join().orElse("").contains(","));
    }

    private boolean isOwnAddress(InetSocketAddress place) {
        InetSocketAddress bound = (InetSocketAddress) port.localAddress();
        if (!bound.getAddress().isAnyLocalAddress()) {
            return bound.equals(place);
        }
        try {
            return bound.getPort() == place.getPort() && NetworkInterface.getByInetAddress(place.getAddress()) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    private String resolvedAddress(HostPort wanted, InetSocketAddress found) {
        String place = new HostPort(NetUtil.toAddressString(found.getAddress()), found.getPort()).toString();
        if (tls != null) {
            hostNamesByAddress.putIfAbsent(place, wanted.host());
        }
        return place;
    }

    @Override
    public Collection<CommandSpec> commands() {
        return commands.specs();
    }

    @Override
    public CompletionStage<Void> moveClients(String to, Duration within) {
        HostPort name = HostPort.parse(to).orElse(null);
        if (name == null) {
            return CompletableFuture.completedFuture(null);
        }
        return places(to).thenCompose(places -> {
            HostPort place =
                    places.stream().findFirst().flatMap(HostPort::parse).orElse(name);
            return movingNotifier.notifyClients(name, place, within, threads.group()::schedule);
        });
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return Optional.ofNullable(tls).map(TlsManager::certificateExpiry);
    }

    @Override
    public void leaveClients() {
        clients.disconnectWhenAnswered();
    }

    @Override
    public String answerPeer(Command command) {
        return commands.answerPeer(command);
    }

    @Override
    public Collection<LiveSetting> settings() {
        return List.of(new NumberSetting(
                "maxclients", 1, Integer.MAX_VALUE, clients::maxClients, wanted -> clients.maxClients((int) wanted)));
    }

    @Override
    public Map<String, Long> statistics() {
        return clients.traffic().byName();
    }

    /** Stops serving clients. Peers are still accepted, because they take part in electing the next leader. */
    @Override
    public void stopClients() {
        clients.stop();
        protocols.forEach(Protocol::transportClosed);
    }

    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        clients.stop();
        port.close().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
        clusterPorts.forEach(each -> each.close().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS));
        accepted.forEach(RedconTransport::end);
        controlLinks.values().forEach(PeerLink::close);
        links.values().forEach(PeerLink::close);
        probeLinks.values().forEach(PeerLink::close);
        accepted.newCloseFuture().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
        accepted.close().awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
        // A stopping event loop closes its channels before it runs its tasks, which write the links' last frames.
        linkThreads.awaitTasks(CLOSE_TIMEOUT_MILLIS);
        shutDown();
    }

    /** Closes a connection; a client first receives the replies already written for it. */
    private static void end(Channel channel) {
        ClientSocket client = ClientSocket.of(channel);
        if (client == null) {
            channel.close();
        } else {
            client.closeWhenSent();
        }
    }

    private void shutDown() {
        resolver.close();
        largeMessageExecutor.close();
        if (tls != null) {
            tls.close();
        }
        for (IoThreads each : List.of(linkThreads, threads)) {
            each.group()
                    .shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .awaitUninterruptibly(2 * CLOSE_TIMEOUT_MILLIS);
        }
    }
}
