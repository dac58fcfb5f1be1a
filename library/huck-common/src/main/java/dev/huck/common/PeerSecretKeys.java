package dev.huck.common;

import dev.huck.raft.api.Options;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Derives the keys with which nodes prove that they know the peer secret. */
public final class PeerSecretKeys {
    /** Makes guessing the secret from an observed proof slow. Deriving a key takes about 0.3 s, once at startup. */
    private static final int PBKDF2_ITERATIONS = 600_000;

    private static final byte[] SALT = "huck: nodes of one cluster".getBytes(StandardCharsets.US_ASCII);
    private static final int KEY_BITS = 256;
    /** Several nodes in one process may share a secret. */
    private static final Map<String, SecretKey> CACHE = new ConcurrentHashMap<>();

    private PeerSecretKeys() {}

    /** Returns the key of the current secret, followed by that of the previous secret if there is one. Empty without a secret. */
    public static List<SecretKey> of(Options options) {
        Optional<String> before = options.peerSecretBefore().filter(any -> Exposure.requiresSecret(options));
        return Stream.concat(options.peerSecret().stream(), before.stream())
                .map(secret -> CACHE.computeIfAbsent(secret, PeerSecretKeys::derive))
                .toList();
    }

    private static SecretKey derive(String secret) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(secret.toCharArray(), SALT, PBKDF2_ITERATIONS, KEY_BITS));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java lacks PBKDF2WithHmacSHA256", e);
        }
    }
}
