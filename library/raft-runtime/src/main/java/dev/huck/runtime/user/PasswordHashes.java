package dev.huck.runtime.user;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;

/**
 * Hashes passwords with SHA-256, as Redis does, so that Redis's ACL rules can be imported. The hash is fast, so only
 * long passwords resist guessing.
 */
final class PasswordHashes {
    private static final int HEX_DIGITS = 64;

    private PasswordHashes() {}

    /** The hash of a password, in hexadecimal. */
    public static String hash(byte[] password) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(password));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    static boolean isHash(String text) {
        return text.length() == HEX_DIGITS
                && text.chars().allMatch(c -> (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'));
    }

    /** Whether a list contains a hash. The comparison takes constant time, whichever digits differ. */
    static boolean isOneOf(String hash, List<String> hashes) {
        boolean found = false;
        for (String each : hashes) {
            found |= MessageDigest.isEqual(Latin1Strings.bytes(each), Latin1Strings.bytes(hash));
        }
        return found;
    }
}
