package dev.huck.transport.redcon.peer;

import dev.huck.common.Exposure;
import dev.huck.common.PeerCredential;
import dev.huck.common.PeerSecretKeys;
import dev.huck.common.Texts;
import dev.huck.raft.api.Options;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared secret with which nodes authenticate each other, and during a rotation also the previous secret. A secret
 * is never sent: a proof is an HMAC of the handshake transcript.
 */
public final class PeerSecret implements PeerCredential {
    private static final Logger log = LoggerFactory.getLogger(PeerSecret.class);

    private static final String UNKNOWN_SECRET = "it does not know the peers' secret (--peer-secret)";
    private static final int MIN_RECOMMENDED_LENGTH = 16;

    /** The key of the current secret, followed by the key of the previous secret if there is one. */
    private final List<SecretKey> keys;

    private final boolean required;

    private PeerSecret(List<SecretKey> keys, boolean required) {
        this.keys = keys;
        this.required = required;
    }

    /** Returns the secret in the options; null if there is none. */
    public static @Nullable PeerSecret of(Options options) {
        String secret = options.peerSecret().orElse(null);
        if (secret == null) {
            return null;
        }
        if (secret.length() < MIN_RECOMMENDED_LENGTH) {
            log.warn("the peers' secret has fewer than {} characters, so it may be guessed", MIN_RECOMMENDED_LENGTH);
        }
        String before = options.peerSecretBefore().orElse(null);
        warnOfWhitespace("--peer-secret", secret);
        warnOfWhitespace("--peer-secret-before", before);
        boolean required = Exposure.requiresSecret(options);
        if (!required) {
            log.warn("accepting nodes without the peer secret, until this node is restarted without"
                    + " --peer-secret-before");
        }
        return new PeerSecret(PeerSecretKeys.of(options), required);
    }

    /** A secret is not trimmed, because running nodes of earlier releases use it with its white space. */
    private static void warnOfWhitespace(String option, @Nullable String secret) {
        if (secret != null && !secret.equals(Texts.trimmed(secret))) {
            log.warn(
                    "the value of {} begins or ends with white space, which counts as part of the secret; all nodes"
                            + " need the same white space",
                    option);
        }
    }

    /** Whether nodes that don't authenticate with the secret are refused. */
    public boolean isRequired() {
        return required;
    }

    @Override
    public List<byte[]> prove(String peer, byte[] transcript) {
        return IntStream.range(0, keys.size())
                .mapToObj(i -> proof(i, HandshakeRole.CONNECTS, transcript))
                .toList();
    }

    @Override
    public List<byte[]> admit(InboundLink link, String peer, List<byte[]> proofs, byte[] transcript) throws Refusal {
        return List.of(
                proof(matchingSecret(proofs, HandshakeRole.CONNECTS, transcript), HandshakeRole.ACCEPTS, transcript));
    }

    @Override
    public void confirm(String peer, List<byte[]> proofs, byte[] transcript) throws Refusal {
        matchingSecret(proofs, HandshakeRole.ACCEPTS, transcript);
    }

    /** Computes the proof for the secret with the given index. */
    byte[] proof(int secret, HandshakeRole role, byte[] transcript) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(keys.get(secret));
            mac.update(role.name().getBytes(StandardCharsets.US_ASCII));
            mac.update((byte) PeerProtocol.AUTHENTICATED_VERSION);
            return mac.doFinal(transcript);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java lacks HmacSHA256", e);
        }
    }

    /** Returns the index of the secret that matches one of the proofs. */
    private int matchingSecret(List<byte[]> proofs, HandshakeRole role, byte[] transcript) throws Refusal {
        for (int i = 0; i < keys.size(); i++) {
            byte[] right = proof(i, role, transcript);
            for (byte[] proof : proofs) {
                if (MessageDigest.isEqual(right, proof)) {
                    return i;
                }
            }
        }
        throw new Refusal(UNKNOWN_SECRET);
    }
}
