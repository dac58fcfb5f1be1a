package dev.huck.transport.redcon.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/** The TLS contexts for incoming and outgoing connections, built from one set of certificates. */
record TlsContexts(TlsIdentity identity, CertificateValidity validity, SslContext accepting, SslContext connecting) {
    private static final String[] PROTOCOL_VERSIONS = {"TLSv1.3", "TLSv1.2"};

    /**
     * The allowed cipher suites. Netty's defaults also include suites without authenticated encryption or forward
     * secrecy.
     */
    private static final List<String> CIPHER_SUITES = List.of(
            "TLS_AES_256_GCM_SHA384",
            "TLS_AES_128_GCM_SHA256",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

    /**
     * Builds the contexts.
     *
     * @param requiresSecret whether peers must prove the peer secret, in which case they need no {@code clientAuth}
     */
    static TlsContexts of(TlsIdentity identity, boolean requiresSecret) throws IOException, GeneralSecurityException {
        X509ExtendedTrustManager trust = identity.trustManager();
        X509Certificate[] chain = identity.chain().toArray(X509Certificate[]::new);
        return new TlsContexts(
                identity,
                CertificateValidity.of(identity.chain(), List.of(trust.getAcceptedIssuers())),
                // Whether a connection comes from a peer is known only after the handshake, so a client certificate is
                // requested but not required.
                common(SslContextBuilder.forServer(identity.key(), chain), identity)
                        .trustManager(requiresSecret ? new ServerAuthTrustManager(trust) : trust)
                        .clientAuth(ClientAuth.OPTIONAL)
                        .build(),
                common(SslContextBuilder.forClient().keyManager(identity.key(), chain), identity)
                        .applicationProtocolConfig(new ApplicationProtocolConfig(
                                Protocol.ALPN,
                                SelectorFailureBehavior.NO_ADVERTISE,
                                SelectedListenerFailureBehavior.ACCEPT,
                                TlsClientHello.PEER_ALPN))
                        .build());
    }

    private static SslContextBuilder common(SslContextBuilder builder, TlsIdentity identity) {
        if (!identity.authorities().isEmpty()) {
            builder.trustManager(identity.authorities().toArray(X509Certificate[]::new));
        }
        return builder.protocols(PROTOCOL_VERSIONS).ciphers(CIPHER_SUITES, SupportedCipherSuiteFilter.INSTANCE);
    }

    /**
     * Returns a context for connecting to other nodes as an ordinary client. It presents no certificate, so the
     * connection is never taken for a peer's.
     */
    SSLContext anonymous() throws SSLException {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        return ((JdkSslContext) common(builder, identity).build()).context();
    }

    /** The TLS implementation in use: Netty chooses BoringSSL if it is on the path. */
    SslProvider provider() {
        return SslContext.defaultServerProvider();
    }
}
