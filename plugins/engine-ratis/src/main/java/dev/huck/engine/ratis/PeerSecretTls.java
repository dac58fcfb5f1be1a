package dev.huck.engine.ratis;

import dev.huck.common.PeerSecretKeys;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.security.TlsConf;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restricts Ratis's port to the nodes that know the peer secret, with mutual TLS. A node creates a key pair at each start. The
 * subject of its certificate has an HMAC of the public key for each of its secrets, and other nodes check only that HMAC.
 */
final class PeerSecretTls extends X509ExtendedTrustManager {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSecretTls.class);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final String PROOF_PREFIX = "OU=";
    /** Separates these proofs from those of the transport, which uses the same keys. */
    private static final byte[] PURPOSE = "ratis certificate".getBytes(StandardCharsets.US_ASCII);

    private final List<SecretKey> keys;
    private long nextWarningAt = System.nanoTime();

    private PeerSecretTls(List<SecretKey> keys) {
        this.keys = keys;
    }

    /** Returns the parameters of Ratis's server and clients, which are empty without a peer secret. */
    static Parameters parameters(Options options) {
        Parameters parameters = new Parameters();
        List<SecretKey> keys = PeerSecretKeys.of(options);
        try {
            if (!keys.isEmpty()) {
                GrpcConfigKeys.TLS.setConf(parameters, new PeerSecretTls(keys).configuration());
            }
        } catch (GeneralSecurityException e) {
            throw new HuckException.StartFailed("ERR this Java can't create a certificate for Ratis: " + e, e);
        }
        return parameters;
    }

    private GrpcTlsConfig configuration() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair pair = generator.generateKeyPair();
        X500Principal subject = new X500Principal(String.join(",", proofs(pair.getPublic())));
        return GrpcTlsConfig.newBuilder()
                .setPrivateKey(new TlsConf.PrivateKeyConf(pair.getPrivate()))
                .setKeyCertificates(new TlsConf.CertificatesConf(SelfSignedCertificate.of(pair, subject)))
                .setTrustManager(this)
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .build();
    }

    private List<String> proofs(PublicKey certified) throws GeneralSecurityException {
        List<String> proofs = new ArrayList<>();
        for (SecretKey key : keys) {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            mac.update(PURPOSE);
            proofs.add(PROOF_PREFIX + HexFormat.of().formatHex(mac.doFinal(certified.getEncoded())));
        }
        return proofs;
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        List<String> given =
                List.of(chain[0].getSubjectX500Principal().getName().split(","));
        List<String> expected;
        try {
            expected = proofs(chain[0].getPublicKey());
        } catch (GeneralSecurityException e) {
            throw new CertificateException(e);
        }
        if (expected.stream().noneMatch(proof -> given.stream().anyMatch(other -> isEqual(proof, other)))) {
            warnOfDifferentSecret();
            throw new CertificateException("the other node has a different peer secret");
        }
    }

    private synchronized void warnOfDifferentSecret() {
        long now = System.nanoTime();
        if (now - nextWarningAt >= 0) {
            nextWarningAt = now + WARNING_INTERVAL.toNanos();
            LOG.warn(
                    "refused a connection between this node and one with a different peer secret: give all nodes the same"
                            + " --peer-secret");
        }
    }

    private static boolean isEqual(String one, String other) {
        return MessageDigest.isEqual(one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
