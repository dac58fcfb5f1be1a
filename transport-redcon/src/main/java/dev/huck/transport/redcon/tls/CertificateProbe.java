package dev.huck.transport.redcon.tls;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Finds the certificate that an application's {@link SSLContext} presents. A context does not reveal its key manager,
 * so this class begins a handshake in memory, and ends it when the certificate arrives.
 */
final class CertificateProbe implements X509TrustManager {
    private static final int BUFFER_BYTES = 128 * 1024;
    /** Each round passes one record in each direction. */
    private static final int MAX_ROUNDS = 100;

    private List<X509Certificate> presented = List.of();

    private CertificateProbe() {}

    /** Returns the certificate chain of an unused engine in server mode, which is useless afterwards. */
    static List<X509Certificate> chainOf(SSLEngine server) throws GeneralSecurityException {
        CertificateProbe probe = new CertificateProbe();
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {probe}, null);
        SSLEngine client = context.createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            for (int round = 0; round < MAX_ROUNDS; round++) {
                step(client, toClient, toServer);
                step(server, toServer, toClient);
            }
            throw new CertificateException("the SSLContext does not answer a handshake");
        } catch (SSLException e) {
            if (probe.presented.isEmpty()) {
                throw new CertificateException(
                        "the SSLContext presents no certificate (" + e.getMessage()
                                + "); initialize it with a key manager that has the node's EC or RSA key",
                        e);
            }
            return probe.presented;
        }
    }

    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        engine.unwrap(in.flip(), ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
        in.compact();
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
        }
        engine.wrap(ByteBuffer.allocate(0), out);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        presented = List.of(chain);
        throw new CertificateException("the probe trusts no server");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("the probe trusts no client");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
