package dev.huck.raft.api.spi;

import dev.huck.raft.api.Options;

/**
 * Options that protect a node only if its transport does its part. A transport {@linkplain
 * TransportProvider#securityOptions declares} those that it honours, and the test kit's {@code TransportContract} tests
 * each of them. This class is not an enum, so that a later release can add constants.
 */
public final class SecurityOption {

    /**
     * {@link Options#password} and the users of {@code ACL}. The engine answers {@code AUTH} and checks each submitted
     * command. So the transport opens one {@link Session} for each connection, and reaches the node through nothing
     * else. Before it answers a command itself, it asks {@link Session#refusal}.
     */
    public static final SecurityOption PASSWORD = new SecurityOption("PASSWORD");

    /**
     * {@link Options#peerSecret} and {@link Options#peerSecretBefore}. The transport neither sends a frame to a peer nor
     * delivers one from it until that peer has proved the secret, and never sends the secret itself. {@link
     * TransportSecurity#authenticatePeer} does the exchange.
     */
    public static final SecurityOption PEER_SECRET = new SecurityOption("PEER_SECRET");

    /**
     * {@link Options#tlsCert}, {@link Options#tlsKey} and {@link Options#tlsCa}. The transport speaks only TLS, to
     * clients and to peers. Both ends of a connection between peers present a trusted certificate, and that of the
     * accepting node is valid for its host. A client needs no certificate, but is refused with an untrusted one. {@link
     * TransportSecurity#tls} reads the files.
     */
    public static final SecurityOption TLS = new SecurityOption("TLS");

    /**
     * {@link Options#tlsKeystore}, {@link Options#tlsTruststore} and {@link Options#tlsContext}, in addition to {@link
     * #TLS} and with the same duties. A transport honours them if it leaves it to {@link TransportSecurity#tls} whether
     * and with which context it speaks TLS.
     */
    public static final SecurityOption TLS_CONTEXT = new SecurityOption("TLS_CONTEXT");

    /**
     * {@link Options#maxConnections}, {@link Options#maxArguments}, {@link Options#maxOutputBytes}, {@link
     * Options#idleTimeout} and {@link Options#partialCommandTimeout}. The transport refuses or disconnects a client that
     * exceeds one of these limits, and does not read a command beyond {@link Options#maxCommandBytes}.
     */
    public static final SecurityOption CLIENT_LIMITS = new SecurityOption("CLIENT_LIMITS");

    /**
     * {@link Options#clusterPort}. The transport also listens on the cluster ports, at the host of {@link
     * Options#address}, protects them like the node's port, and reports {@link ClientConnection#clusterPortIndex}.
     */
    public static final SecurityOption CLUSTER_PORTS = new SecurityOption("CLUSTER_PORTS");

    private final String name;

    private SecurityOption(String name) {
        this.name = name;
    }

    @Override
    public String toString() {
        return name;
    }
}
