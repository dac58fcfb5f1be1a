package dev.huck.guide;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import dev.huck.raft.api.spi.TransportSecurity;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A sample transport on blocking sockets. A connection's first byte tells a peer from a {@link RespConnection client}. */
final class SocketTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(SocketTransport.class);
    private static final int PEER = 0;
    private static final int HANDSHAKE_MILLIS = 10_000;
    private static final long MAX_QUEUED_BYTES = 16 << 20;

    private final Options options;
    private final TransportSecurity security;
    private final ServerSocket server;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Map<String, Link> links = new ConcurrentHashMap<>();
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            1,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new ThreadPoolExecutor.DiscardPolicy());
    private volatile CompletableFuture<Void> accepting = CompletableFuture.completedFuture(null);
    private volatile boolean servesClients = true;

    SocketTransport(Options options) throws IOException {
        this.options = options;
        this.security = TransportSecurity.of(options);
        this.server = new ServerSocket();
        try {
            server.bind(parse(options.address()));
        } catch (IOException | IllegalArgumentException e) {
            server.close();
            throw new IOException("can't listen on " + options.address() + ": " + e.getMessage(), e);
        }
    }

    private static InetSocketAddress parse(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        if (colon < 1) {
            throw new IOException("expected host:port");
        }
        return new InetSocketAddress(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    @Override
    public String address() {
        return options.address().replaceFirst(":\\d+$", ":" + server.getLocalPort());
    }

    @Override
    public void start(Gateway gateway) {
        accepting = CompletableFuture.runAsync(() -> accept(gateway), threads);
    }

    private void accept(Gateway gateway) {
        while (!server.isClosed()) {
            try {
                Socket plain = server.accept();
                sockets.add(plain);
                threads.execute(() -> serve(plain, gateway));
            } catch (IOException e) {
                LOG.debug("no connection was accepted", e);
            }
        }
    }

    private void serve(Socket plain, Gateway gateway) {
        try (plain) {
            Socket socket = secure(plain, false);
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            in.mark(1);
            if (in.read() != PEER) {
                in.reset();
                new RespConnection(plain, socket.getOutputStream(), options).serve(in, gateway, () -> servesClients);
                return;
            }
            plain.setSoTimeout(HANDSHAKE_MILLIS);
            if (socket instanceof SSLSocket tls) {
                tls.getSession().getPeerCertificates(); // This throws if the peer has presented no certificate.
            }
            security.authenticatePeer(in, socket.getOutputStream(), false);
            plain.setSoTimeout(0);
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                gateway.received(frame);
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("the connection from {} has ended", plain.getRemoteSocketAddress(), e);
        } finally {
            sockets.remove(plain);
        }
    }

    /** Adds TLS, if the node uses it. The plain socket is the one to close, because closing TLS may block. */
    private Socket secure(Socket plain, boolean isConnecting) throws IOException {
        plain.setTcpNoDelay(true);
        SSLContext context = security.tls().orElse(null);
        if (context == null) {
            return plain;
        }
        String host = ((InetSocketAddress) plain.getRemoteSocketAddress()).getHostString();
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        socket.setUseClientMode(isConnecting);
        SSLParameters parameters = socket.getSSLParameters();
        if (isConnecting) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS"); // The certificate must name the host.
        } else {
            parameters.setWantClientAuth(true);
        }
        socket.setSSLParameters(parameters);
        return socket;
    }

    /** Each lane has its own connection, so that a heartbeat never waits for a snapshot. */
    @Override
    public void send(String address, Lane lane, byte[] frame) {
        links.computeIfAbsent(lane + " " + address, key -> new Link(address)).offer(frame);
    }

    private final class Link {
        private final BlockingQueue<byte[]> queue = new LinkedBlockingQueue<>();
        private final AtomicLong queuedBytes = new AtomicLong();
        private boolean hasWarned;

        Link(String address) {
            threads.execute(() -> run(address));
        }

        /** Drops a frame if the queue is full; the engine sends it again. */
        void offer(byte[] frame) {
            if (queuedBytes.addAndGet(frame.length) > MAX_QUEUED_BYTES && !queue.isEmpty()) {
                queuedBytes.addAndGet(-frame.length);
            } else {
                queue.add(frame);
            }
        }

        private byte[] take() throws InterruptedException {
            byte[] frame = queue.take();
            queuedBytes.addAndGet(-frame.length);
            return frame;
        }

        private void run(String address) {
            try {
                while (!server.isClosed()) {
                    connectAndSend(address, take());
                    Thread.sleep(100);
                    while (!queue.isEmpty()) {
                        take(); // The frames for a peer that can't be reached are soon out of date.
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // The transport is being closed.
            }
        }

        private void connectAndSend(String address, byte[] first) throws InterruptedException {
            Socket plain = new Socket();
            sockets.add(plain);
            try (plain) {
                plain.connect(parse(address), HANDSHAKE_MILLIS);
                plain.setSoTimeout(HANDSHAKE_MILLIS);
                Socket socket = secure(plain, true);
                DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
                out.write(PEER);
                security.authenticatePeer(socket.getInputStream(), out, true);
                hasWarned = false;
                for (byte[] frame = first; ; frame = take()) {
                    out.writeInt(frame.length);
                    out.write(frame);
                    out.flush();
                }
            } catch (IOException | IllegalArgumentException e) {
                if (!hasWarned && !server.isClosed()) {
                    LOG.warn("can't send to {}: {}", address, e.getMessage());
                }
                hasWarned = true;
            } finally {
                sockets.remove(plain);
            }
        }
    }

    @Override
    public Collection<CommandSpec> commands() {
        return List.of();
    }

    @Override
    public void stopClients() {
        servesClients = false;
    }

    @Override
    public void close() {
        closeQuietly(server);
        accepting.join(); // The port is free only once accept() has returned.
        threads.shutdownNow();
        sockets.forEach(SocketTransport::closeQuietly);
    }

    static void closeQuietly(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            LOG.debug("a socket was not closed cleanly", e);
        }
    }
}
