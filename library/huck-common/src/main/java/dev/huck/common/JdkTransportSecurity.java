package dev.huck.common;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.TransportSecurity;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Proves the peer secret by an HMAC, and reads the TLS files for each connection. Thread-safe. */
public final class JdkTransportSecurity implements TransportSecurity {
    private static final Logger LOG = LoggerFactory.getLogger(JdkTransportSecurity.class);
    private static final int CHALLENGE_BYTES = 32;
    private static final int HMAC_BYTES = 32;
    /** A proof has room for the current and the previous secret. */
    private static final int PROOF_BYTES = 2 * HMAC_BYTES;
    /** Separates these proofs from those of Huck's own transport and of Ratis, which use the same keys. */
    private static final byte[] PURPOSE = "transport security".getBytes(StandardCharsets.US_ASCII);

    private final Options options;
    private final List<SecretKey> keys;
    private final SecureRandom random = new SecureRandom();

    private @Nullable TlsFiles tlsFiles;
    private @Nullable SSLContext tls;
    private @Nullable String tlsFailure;

    private JdkTransportSecurity(Options options) {
        this.options = options;
        this.keys = PeerSecretKeys.of(options);
    }

    static JdkTransportSecurity of(Options options) {
        JdkTransportSecurity security = new JdkTransportSecurity(options);
        try {
            security.loadTls();
        } catch (IOException | GeneralSecurityException e) {
            throw new HuckException.StartFailed("ERR no TLS: " + e.getMessage(), e);
        }
        return security;
    }

    @Override
    public void authenticatePeer(InputStream in, OutputStream out, boolean isConnecting) throws IOException {
        byte[] own = new byte[CHALLENGE_BYTES];
        random.nextBytes(own);
        write(out, own);
        byte[] other = read(in, CHALLENGE_BYTES);
        byte[] ownProof = proof(transcript(isConnecting, own, other));
        // The accepting node proves last, so that a stranger who connects gets nothing from which to guess the secret.
        if (isConnecting) {
            write(out, ownProof);
        }
        if (!acceptsProof(transcript(!isConnecting, other, own), read(in, PROOF_BYTES))) {
            throw new IOException("the other node has not proved the peer secret (--peer-secret)");
        }
        if (!isConnecting) {
            write(out, ownProof);
        }
    }

    /** The prover's role is included, so that a node's proof can't be passed to a node that has the same role. */
    private static byte[] transcript(boolean isConnecting, byte[] proverChallenge, byte[] verifierChallenge) {
        return ByteBuffer.allocate(1 + 2 * CHALLENGE_BYTES)
                .put((byte) (isConnecting ? 1 : 0))
                .put(proverChallenge)
                .put(verifierChallenge)
                .array();
    }

    private static void write(OutputStream out, byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    private static byte[] read(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("the other node has closed the connection; it may have another peer secret");
        }
        return bytes;
    }

    @Override
    public byte[] proof(byte[] transcript) {
        ByteBuffer proof = ByteBuffer.allocate(PROOF_BYTES);
        keys.forEach(key -> proof.put(hmac(key, transcript)));
        return proof.array();
    }

    @Override
    public boolean acceptsProof(byte[] transcript, byte[] proof) {
        boolean isAccepted = !Exposure.requiresSecret(options);
        for (SecretKey key : keys) {
            byte[] right = hmac(key, transcript);
            for (int at = 0; proof.length == PROOF_BYTES && at < PROOF_BYTES; at += HMAC_BYTES) {
                isAccepted |= MessageDigest.isEqual(right, Arrays.copyOfRange(proof, at, at + HMAC_BYTES));
            }
        }
        return isAccepted;
    }

    private static byte[] hmac(SecretKey key, byte[] transcript) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            mac.update(PURPOSE);
            return mac.doFinal(transcript);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java lacks HmacSHA256", e);
        }
    }

    @Override
    public synchronized Optional<SSLContext> tls() {
        try {
            loadTls();
            tlsFailure = null;
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            if (!e.toString().equals(tlsFailure)) {
                LOG.warn("the previous TLS certificate stays in use: {}", e.getMessage());
            }
            tlsFailure = e.toString();
        }
        return Optional.ofNullable(tls);
    }

    private synchronized void loadTls() throws IOException, GeneralSecurityException {
        Optional<SSLContext> given = options.tlsContext();
        if (given.isPresent()) {
            tls = given.get();
        } else if (options.usesTls()) {
            TlsFiles files = TlsFiles.read(options);
            if (!files.hasSameContent(tlsFiles)) {
                tls = SslContexts.of(files.key(), files.authorities());
                tlsFiles = files;
            }
        }
    }

    /** Found by {@link java.util.ServiceLoader}. */
    public static final class Provider implements Factory {
        public Provider() {}

        @Override
        public TransportSecurity create(Options options) {
            return of(options);
        }
    }
}
