package dev.huck.transport.redcon.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Lets a connecting node present a certificate that has the extended key usage {@code serverAuth} but not
 * {@code clientAuth}, as public authorities issue them. Such a certificate must pass all checks of a server's
 * certificate, except that of the host name. Used only if peers must also prove the peer secret.
 */
final class ServerAuthTrustManager extends X509ExtendedTrustManager {
    /** The key exchange that JSSE names for TLS 1.3; it requires a key that may sign, as a client's key must. */
    private static final String SIGNING_AUTH_TYPE = "UNKNOWN";

    private final X509ExtendedTrustManager delegate;

    ServerAuthTrustManager(X509ExtendedTrustManager delegate) {
        this.delegate = delegate;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        if (TlsIdentity.lacksClientAuth(chain[0])) {
            delegate.checkServerTrusted(chain, SIGNING_AUTH_TYPE, engine);
        } else {
            delegate.checkClientTrusted(chain, authType, engine);
        }
    }

    // Netty calls only the overloads with an engine.

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        delegate.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        delegate.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        delegate.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        delegate.checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return delegate.getAcceptedIssuers();
    }
}
