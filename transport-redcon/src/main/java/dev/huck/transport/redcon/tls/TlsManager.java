package dev.huck.transport.redcon.tls;

import dev.huck.common.Exposure;
import dev.huck.common.TlsFiles;
import dev.huck.raft.api.Options;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.io.LogMessageRateLimiter;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up TLS on connections, and reloads the certificates when they change. A handshake takes milliseconds of
 * processor time, so it runs outside the I/O threads. Peers and clients have separate handshake threads, so that a
 * burst of clients does not delay the links between nodes.
 */
public final class TlsManager implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TlsManager.class);

    /** The certificate that this node has presented on a connection. */
    private static final AttributeKey<Certificate> PRESENTED_CERTIFICATE =
            AttributeKey.valueOf(TlsManager.class, "shown");

    /** The instance that set up TLS on an accepted connection. */
    private static final AttributeKey<TlsManager> ACCEPTED_BY = AttributeKey.valueOf(TlsManager.class, "accepted by");

    private static final long RELOAD_INTERVAL_MILLIS = 1000;

    /**
     * The number of reload checks between two probes of an application's {@link SSLContext}. The same context may present a new
     * certificate, because its key manager can change that certificate at any time.
     */
    private static final int CHECKS_PER_PROBE = 30;

    private static final Duration EXPIRY_WARNING_INTERVAL = Duration.ofDays(1);

    /** How long a closing connection may take to send its remaining output. */
    private static final long FLUSH_TIMEOUT_MILLIS = 1000;

    private final Options options;
    private final ExecutorService peerHandshakes = Executors.newSingleThreadExecutor(daemonThreads("huck-tls-peers"));
    private final ExecutorService clientHandshakes =
            Executors.newSingleThreadExecutor(daemonThreads("huck-tls-clients"));
    private final ScheduledExecutorService reloader =
            Executors.newSingleThreadScheduledExecutor(daemonThreads("huck-certificates"));
    private final LogMessageRateLimiter logLimiter = new LogMessageRateLimiter();

    private volatile TlsContexts contexts;

    /**
     * The file contents from which the current contexts were built. Guarded by this object's lock, as are the
     * following fields.
     */
    private TlsFiles loadedFiles;

    private long checks;

    /** The problem that the previous check of the files found; null for none. */
    private @Nullable String lastProblem;

    /** The problem that was logged last; null once the files are usable again. */
    private @Nullable String loggedProblem;

    /** The last warning about the validity of the certificate in use; null for none. */
    private @Nullable String loggedExpiry;

    private Instant expiryLoggedAt = Instant.EPOCH;

    private TlsManager(Options options, TlsFiles files, TlsContexts contexts) {
        this.options = options;
        this.loadedFiles = files;
        this.contexts = contexts;
    }

    /**
     * Reads the certificates, and starts polling their files for changes.
     *
     * @param options options that use TLS
     * @throws IOException if a file can't be read
     * @throws GeneralSecurityException if a file's content is not usable
     */
    public static TlsManager open(Options options) throws IOException, GeneralSecurityException {
        TlsFiles files = TlsFiles.read(options);
        TlsManager opened = new TlsManager(options, files, load(files, options));
        log.info("speaking TLS ({}) with the {}", opened.contexts.provider(), opened.contexts.identity());
        opened.warnOfMissingClientAuth();
        opened.warnOfExpiry();
        opened.reloader.scheduleWithFixedDelay(
                opened::checkForNewCertificates, RELOAD_INTERVAL_MILLIS, RELOAD_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        return opened;
    }

    private static TlsContexts load(TlsFiles files, Options options) throws IOException, GeneralSecurityException {
        Optional<SSLContext> given = options.tlsContext();
        return given.isPresent()
                ? TlsContexts.of(given.get())
                : TlsContexts.of(files, Exposure.requiresSecret(options));
    }

    private static ThreadFactory daemonThreads(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    /**
     * Switches to new certificates if the files have changed. The certificate and its key are not replaced at the same
     * instant, so a problem is logged only if the next check finds it too.
     */
    public synchronized void checkForNewCertificates() {
        String wrong = reload();
        if (wrong != null && wrong.equals(lastProblem) && !wrong.equals(loggedProblem)) {
            loggedProblem = wrong;
            log.warn("keeping the old {}, as the new one can't be used: {}", contexts.identity(), wrong);
        }
        lastProblem = wrong;
        warnOfExpiry();
    }

    /** Warns once a day if the certificate in use is not valid, or expires soon. */
    private synchronized void warnOfExpiry() {
        Instant now = Instant.now();
        CertificateValidity validity = contexts.validity();
        String warning =
                validity.problem(now).or(() -> validity.upcomingExpiry(now)).orElse(null);
        if (warning != null
                && (!warning.equals(loggedExpiry) || now.isAfter(expiryLoggedAt.plus(EXPIRY_WARNING_INTERVAL)))) {
            log.warn(
                    "{}; replace its {}, as clients and nodes connect only while it is valid",
                    warning,
                    contexts.isFromApplication() ? "SSLContext" : "file");
            expiryLoggedAt = now;
        }
        loggedExpiry = warning;
    }

    private void warnOfMissingClientAuth() throws GeneralSecurityException {
        if (!TlsIdentity.lacksClientAuth(contexts.identity().chain().get(0))) {
            return;
        }
        if (contexts.isFromApplication()) {
            log.warn("nodes with an SSLContext will refuse this node's certificate: it lacks the extended key usage"
                    + " clientAuth; get one with that usage, or use tlsKeystore and peerSecret");
        } else if (!Exposure.requiresSecret(options)) {
            log.warn("other nodes will refuse this node's certificate: it {}", TlsErrorMessages.NO_CLIENT_AUTH);
        }
    }

    /** When the certificate in use expires, or one of its issuers if that is earlier. */
    public Instant certificateExpiry() {
        return contexts.validity().expiry();
    }

    /**
     * Loads changed files or a changed context, unless that would replace a valid certificate by one that is not valid
     * now. Returns the problem with them; null if there is none.
     */
    private @Nullable String reload() {
        try {
            TlsFiles files = TlsFiles.read(options);
            // Compare the contents: a file may be replaced by a link to another folder, or rewritten unchanged.
            boolean isReplaced = !files.hasSameContent(loadedFiles)
                    || options.tlsContext()
                            .filter(given -> !given.equals(contexts.forwarding()))
                            .isPresent();
            if (isReplaced || (contexts.isFromApplication() && ++checks % CHECKS_PER_PROBE == 0)) {
                TlsContexts loaded = load(files, options);
                Instant now = Instant.now();
                Optional<String> invalid = loaded.validity().problem(now);
                if (isReplaced
                        && invalid.isPresent()
                        && contexts.validity().problem(now).isEmpty()) {
                    return invalid.get();
                }
                boolean isNew =
                        !files.hasSameContent(loadedFiles) || !loaded.identity().equals(contexts.identity());
                contexts = loaded;
                loadedFiles = files;
                if (isNew) {
                    log.info("new connections use the reloaded {}", contexts.identity());
                    warnOfMissingClientAuth();
                }
            }
            loggedProblem = null;
            return null;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * Installs the TLS handlers on an accepted connection.
     *
     * @param next the handler that gets the decrypted bytes
     * @param isPeer whether the connection claims to come from a node
     */
    public void accept(ChannelHandlerContext next, boolean isPeer) {
        TlsContexts current = contexts;
        SocketChannel channel = (SocketChannel) next.channel();
        if (!current.isFromApplication()) {
            channel.attr(PRESENTED_CERTIFICATE).set(current.identity().chain().get(0));
        }
        channel.attr(ACCEPTED_BY).set(this);
        ChannelPipeline pipeline = channel.pipeline();
        TlsRecordFilter threshold = new TlsRecordFilter(channel, isPeer ? peerHandshakes : clientHandshakes);
        SslHandler handler = current.accepting().newHandler(channel.alloc(), threshold);
        handler.setCloseNotifyFlushTimeoutMillis(FLUSH_TIMEOUT_MILLIS);
        pipeline.addBefore(next.name(), null, threshold);
        pipeline.addBefore(next.name(), null, handler);
        handler.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                logHandshakeFailure(
                        ClientSocket.formatAddress(channel.remoteAddress()),
                        done.cause(),
                        threshold.alert(),
                        current.identity());
            }
        });
        // A close_notify may close only the client's direction. Report it as a half-close, after the earlier input that
        // is still being delivered.
        ChannelHandlerContext decrypted = pipeline.context(handler);
        handler.sslCloseFuture().addListener(ended -> {
            if (ended.isSuccess()) {
                channel.eventLoop().execute(() -> decrypted.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
            }
        });
    }

    private void logHandshakeFailure(String remote, Throwable cause, int alert, TlsIdentity own) {
        boolean gone = cause instanceof ClosedChannelException || !(cause instanceof SSLException);
        if (alert == TlsRecordFilter.CLOSE_NOTIFY || (alert < 0 && gone)) {
            log.debug("{} left during the TLS handshake: {}", remote, String.valueOf(cause));
            return;
        }
        String why = TlsErrorMessages.describe(cause, alert, own);
        if (logLimiter.shouldLog(remote.replaceFirst(":\\d+$", "") + why)) {
            log.warn("no TLS with {}: {}", remote, why);
        }
    }

    /**
     * Starts TLS on an outgoing connection to another node.
     *
     * @param host the name or address that the other node's certificate must contain
     * @return the handler, which has begun the handshake
     */
    public SslHandler connect(Channel channel, String host, int port) {
        SslHandler handler = contexts.connecting().newHandler(channel.alloc(), host, port, peerHandshakes);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS"); // Netty 4.1 does not verify host names by default
        handler.engine().setSSLParameters(parameters);
        channel.pipeline().addFirst(handler);
        return handler;
    }

    /**
     * Returns a TLS context for connecting to other nodes on behalf of an accepted connection's client; empty without
     * TLS.
     */
    public static Optional<SSLContext> toMembers(Channel accepted) {
        TlsManager tls = accepted.attr(ACCEPTED_BY).get();
        return tls == null ? Optional.empty() : Optional.of(tls.contexts.forwarding());
    }

    /** Describes why a connection to another node has failed, as a clause about that node. */
    public String describeError(Throwable cause) {
        return TlsErrorMessages.describe(cause, -1, contexts.identity());
    }

    /**
     * Whether the other side of a TLS connection has presented a certificate. The handshake has verified any such
     * certificate.
     */
    public static boolean hasPeerCertificate(Channel channel) {
        return remoteCertificate(channel) != null;
    }

    private static @Nullable Certificate presentedCertificate(Channel channel) {
        Certificate known = channel.attr(PRESENTED_CERTIFICATE).get();
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (known != null || handler == null) {
            return known;
        }
        // The application's key manager may choose another certificate for each connection.
        return handler.engine().getSession().getLocalCertificates()[0];
    }

    private static @Nullable Certificate remoteCertificate(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        try {
            return handler == null ? null : handler.engine().getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /**
     * Returns the fingerprint of the accepting side's certificate. The peer handshake includes it in its proofs, so
     * that a man in the middle can't relay them.
     *
     * @param accepted whether this node is the accepting side
     * @return the certificate's SHA-256 hash; empty without TLS
     */
    public static byte[] fingerprint(Channel channel, boolean accepted) {
        Certificate shown = accepted ? presentedCertificate(channel) : remoteCertificate(channel);
        try {
            return shown == null
                    ? new byte[0]
                    : MessageDigest.getInstance("SHA-256").digest(shown.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a certificate in use can't be encoded", e);
        }
    }

    @Override
    public void close() {
        reloader.shutdownNow();
        peerHandshakes.shutdown();
        clientHandshakes.shutdown();
    }
}
