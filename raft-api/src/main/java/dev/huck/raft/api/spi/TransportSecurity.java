package dev.huck.raft.api.spi;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.internal.Exposure;
import dev.huck.raft.api.internal.PeerSecretKeys;
import dev.huck.raft.api.internal.SslContexts;
import dev.huck.raft.api.internal.TlsFiles;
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

/**
 * The cryptography that a transport needs for {@link SecurityOption#PEER_SECRET} and {@link SecurityOption#TLS}. A
 * transport may also use its own. Thread-safe.
 */
public final class TransportSecurity {
    private static final Logger LOG = LoggerFactory.getLogger(TransportSecurity.class);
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

    private TransportSecurity(Options options) {
        this.options = options;
        this.keys = PeerSecretKeys.of(options);
    }

    /**
     * Reads the TLS files and derives keys from the peer secret, which takes a fraction of a second.
     *
     * @param options the options that {@link TransportProvider#open} has received
     * @return the object for all connections of one transport
     * @throws HuckException.StartFailed if a TLS file can't be used; the message says why
     */
    public static TransportSecurity of(Options options) {
        TransportSecurity security = new TransportSecurity(options);
        try {
            security.loadTls();
        } catch (IOException | GeneralSecurityException e) {
            throw new HuckException.StartFailed("ERR no TLS: " + e.getMessage(), e);
        }
        return security;
    }

    /**
     * Proves the peer secret on a new connection between nodes, and checks the other node's proof. Both nodes call this
     * method before the first frame, also if they have no secret. It blocks, so give the connection a timeout.
     *
     * <p>A recorded exchange is of no use on another connection. But only TLS keeps someone between the nodes from
     * passing the exchange on, and then taking over the connection.
     *
     * @param in the bytes from the other node; no more are read than belong to the exchange
     * @param out the bytes to the other node
     * @param isConnecting whether this node has opened the connection
     * @throws IOException if the other node lacks the secret or the connection fails; close the connection then
     */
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

    /**
     * Computes a proof of the peer secret, for a transport that can't block in {@link #authenticatePeer}.
     *
     * @param transcript has the prover's role, and random bytes that the verifier has chosen for this connection
     * @return 64 bytes, which are zero without a secret
     */
    public byte[] proof(byte[] transcript) {
        ByteBuffer proof = ByteBuffer.allocate(PROOF_BYTES);
        keys.forEach(key -> proof.put(hmac(key, transcript)));
        return proof.array();
    }

    /**
     * Checks another node's {@link #proof}.
     *
     * @param transcript what the other node has proved
     * @param proof the other node's proof
     * @return true if both nodes know a common secret, or if this node requires none
     */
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

    /**
     * Returns a context that presents the node's certificate and trusts its authorities. Call this method for each
     * connection: it reads the files, so that a renewed certificate is used. While the files are unusable, it logs that
     * once and returns the previous context. If {@link Options#tlsContext} is set, it returns that context.
     *
     * <p>The transport still has to ask for the other side's certificate when it accepts a connection, to require one
     * from a peer, and to have the host name checked when it connects.
     *
     * @return empty if the node does not use TLS
     */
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
}
