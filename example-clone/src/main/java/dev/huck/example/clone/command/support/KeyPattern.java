package dev.huck.example.clone.command.support;

import dev.huck.common.Glob;
import java.util.Arrays;

/**
 * A glob pattern for keys. Keys are sorted, so all keys that start with the literal prefix of the pattern are adjacent.
 */
public final class KeyPattern {
    private final Glob glob;
    private final byte[] prefix;
    /** Whether the pattern is a single star, which, unlike other patterns, also matches the empty key. */
    private final boolean matchesAll;

    public KeyPattern(byte[] pattern) {
        glob = new Glob(pattern);
        prefix = glob.prefix();
        matchesAll = Arrays.equals(pattern, new byte[] {'*'});
    }

    private KeyPattern(KeyPattern other, byte[] prefix) {
        this.glob = other.glob;
        this.prefix = prefix;
        this.matchesAll = other.matchesAll;
    }

    /** Returns a pattern with the same matches whose prefix includes escaped characters, so that a scan visits fewer keys. */
    public KeyPattern withUnescapedPrefix() {
        return new KeyPattern(this, glob.unescapedPrefix());
    }

    /** Returns the literal prefix of the pattern. No key that sorts before the prefix matches. */
    public byte[] first() {
        return prefix;
    }

    /**
     * Whether a scan can stop because neither this key nor a later key can match. The key must not sort before
     * {@link #first}.
     */
    public boolean isPastMatches(byte[] key) {
        return key.length < prefix.length || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    public boolean matches(byte[] key) {
        return matchesAll || glob.matches(key);
    }
}
