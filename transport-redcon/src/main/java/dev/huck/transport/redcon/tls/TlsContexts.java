package dev.huck.transport.redcon.tls;

import dev.huck.common.SslContexts;
import dev.huck.common.TlsFiles;
import io.netty.buffer.ByteBufAllocator;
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
import java.security.KeyStore.PrivateKeyEntry;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS contexts for incoming and outgoing connections, built from one set of certificates.
 *
 * @param forwarding for connecting to other nodes as an ordinary client. It presents no certificate, unless it is the
 *     application's context
 * @param isFromApplication whether the contexts wrap the application's {@link SSLContext}
 */
record TlsContexts(
        TlsIdentity identity,
        CertificateValidity validity,
        SslContext accepting,
        SslContext connecting,
        SSLContext forwarding,
        boolean isFromApplication) {
    private static final ApplicationProtocolConfig PEER_ALPN = new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            TlsClientHello.PEER_ALPN);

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
     * Builds the contexts from files.
     *
     * @param requiresSecret whether peers must prove the peer secret, in which case they need no {@code clientAuth}
     */
    static TlsContexts of(TlsFiles files, boolean requiresSecret) throws IOException, GeneralSecurityException {
        PrivateKeyEntry key = files.key();
        X509Certificate[] chain = (X509Certificate[]) key.getCertificateChain();
        List<X509Certificate> authorities = files.authorities();
        X509ExtendedTrustManager trust = SslContexts.trustManager(authorities);
        return new TlsContexts(
                new TlsIdentity(List.of(chain)),
                CertificateValidity.of(List.of(chain), List.of(trust.getAcceptedIssuers())),
                // Whether a connection comes from a peer is known only after the handshake, so a client certificate is
                // requested but not required.
                common(SslContextBuilder.forServer(key.getPrivateKey(), chain))
                        .trustManager(requiresSecret ? new ServerAuthTrustManager(trust) : trust)
                        .clientAuth(ClientAuth.OPTIONAL)
                        .build(),
                common(SslContextBuilder.forClient().keyManager(key.getPrivateKey(), chain))
                        .trustManager(trust)
                        .applicationProtocolConfig(PEER_ALPN)
                        .build(),
                SslContexts.of(null, authorities),
                false);
    }

    private static SslContextBuilder common(SslContextBuilder builder) {
        return builder.protocols(PROTOCOL_VERSIONS).ciphers(CIPHER_SUITES, SupportedCipherSuiteFilter.INSTANCE);
    }

    /** Wraps the application's context, with the same protocol versions and cipher suites as for files. */
    static TlsContexts of(SSLContext context) throws GeneralSecurityException {
        try {
            SslContext accepting = wrap(context, false);
            List<X509Certificate> chain = CertificateProbe.chainOf(accepting.newEngine(ByteBufAllocator.DEFAULT));
            return new TlsContexts(
                    new TlsIdentity(chain),
                    CertificateValidity.of(chain, List.of()),
                    accepting,
                    wrap(context, true),
                    context,
                    true);
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new GeneralSecurityException("the SSLContext can't be used: " + e.getMessage(), e);
        }
    }

    private static SslContext wrap(SSLContext context, boolean isClient) {
        return new JdkSslContext(
                context,
                isClient,
                CIPHER_SUITES,
                SupportedCipherSuiteFilter.INSTANCE,
                isClient ? PEER_ALPN : ApplicationProtocolConfig.DISABLED,
                isClient ? ClientAuth.NONE : ClientAuth.OPTIONAL,
                PROTOCOL_VERSIONS,
                false);
    }

    /** The TLS implementation in use: for files, Netty chooses BoringSSL if it is on the path. */
    SslProvider provider() {
        return isFromApplication ? SslProvider.JDK : SslContext.defaultServerProvider();
    }
}
