package dev.huck.common;

import java.util.Arrays;

/**
 * Redis's glob patterns for bytes: {@code *} matches any number of bytes, {@code ?} one byte, {@code [a-c]} one of the
 * listed bytes, {@code [^x]} any byte not listed, and {@code \} escapes the next byte. Edge cases are as in Redis: an
 * unclosed class ends with the pattern, ranges may be reversed, and bytes are compared as signed.
 */
public final class Glob {
    private final byte[] pattern;
    private final boolean ignoreCase;

    /**
     * Creates a case-sensitive pattern.
     *
     * @param pattern the pattern
     */
    public Glob(byte[] pattern) {
        this(pattern, false);
    }

    /**
     * Creates a pattern that optionally ignores case.
     *
     * @param pattern the pattern
     * @param ignoreCase whether ASCII letters match in either case
     */
    public Glob(byte[] pattern, boolean ignoreCase) {
        this.pattern = pattern;
        this.ignoreCase = ignoreCase;
    }

    /**
     * The literal prefix of every match.
     *
     * @return the bytes; may be empty
     */
    public byte[] prefix() {
        int end = 0;
        while (end < pattern.length && "*?[\\".indexOf(pattern[end]) < 0) {
            end++;
        }
        return Arrays.copyOf(pattern, end);
    }

    /**
     * The literal prefix of every match, which unlike {@link #prefix} goes on after an escaped byte.
     *
     * @return the bytes; may be empty
     */
    public byte[] unescapedPrefix() {
        byte[] prefix = new byte[pattern.length];
        int length = 0;
        for (int at = 0; at < pattern.length && "*?[".indexOf(pattern[at]) < 0; at++) {
            at += pattern[at] == '\\' && at + 1 < pattern.length ? 1 : 0;
            prefix[length++] = pattern[at];
        }
        return Arrays.copyOf(prefix, length);
    }

    /**
     * Whether the whole text matches. Takes at most pattern length times text length steps, because only the last star
     * needs backtracking: everything before it has already matched as far left as possible.
     *
     * @param text the text
     * @return true if the text matches
     */
    public boolean matches(byte[] text) {
        if (text.length == 0) {
            return pattern.length
                    == 0; // as in Redis, where not even ** matches an empty text; KEYS handles * separately
        }
        int at = 0;
        int star = -1;
        int retry = 0;
        int next = 0;
        while (next < text.length) {
            if (at < pattern.length && pattern[at] == '*') {
                at = skipStars(at);
                if (at == pattern.length) {
                    return true;
                }
                star = at;
                retry = next;
                continue;
            }
            int after = at < pattern.length ? matchOne(at, text[next]) : -1;
            if (after >= 0) {
                at = after;
                next++;
            } else if (star >= 0) {
                at = star;
                next = ++retry;
            } else {
                return false;
            }
        }
        return skipStars(at) == pattern.length;
    }

    /**
     * Whether every text that begins with a prefix matches.
     *
     * @param prefix the prefix
     * @return true if the pattern matches the prefix, and ends with a star
     */
    public boolean matchesAllWithPrefix(byte[] prefix) {
        return endsWithStar() && (skipStars(0) == pattern.length || matches(prefix));
    }

    /** A star that is escaped, or is inside a class, stands only for itself. */
    private boolean endsWithStar() {
        boolean isInClass = false;
        boolean isStar = false;
        for (int at = 0; at < pattern.length; at++) {
            isStar = !isInClass && pattern[at] == '*';
            if (pattern[at] == '\\') {
                at++;
            } else if (!isInClass) {
                isInClass = pattern[at] == '[';
                at += isInClass && at + 1 < pattern.length && pattern[at + 1] == '^' ? 1 : 0;
            } else if (pattern[at] == ']') {
                isInClass = false;
            } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                at += 2;
            }
        }
        return isStar;
    }

    private int skipStars(int from) {
        int at = from;
        while (at < pattern.length && pattern[at] == '*') {
            at++;
        }
        return at;
    }

    /**
     * Matches one byte. Returns the position in the pattern after the matching element, or -1 if the byte does not
     * match.
     */
    private int matchOne(int at, byte one) {
        return switch (pattern[at]) {
            case '?' -> at + 1;
            case '[' -> matchClass(at + 1, one);
            case '\\' -> matchLiteral(at + 1 < pattern.length ? at + 1 : at, one);
            default -> matchLiteral(at, one);
        };
    }

    private int matchLiteral(int at, byte one) {
        return same(pattern[at], one) ? at + 1 : -1;
    }

    private int matchClass(int from, byte one) {
        int at = from;
        boolean negated = at < pattern.length && pattern[at] == '^';
        if (negated) {
            at++;
        }
        boolean found = false;
        while (at < pattern.length && pattern[at] != ']') {
            if (pattern[at] == '\\' && at + 1 < pattern.length) {
                found |= pattern[at + 1] == one;
                at += 2;
            } else if (at + 2 < pattern.length && pattern[at + 1] == '-') {
                found |= inRange(pattern[at], pattern[at + 2], one);
                at += 3;
            } else {
                found |= same(pattern[at], one);
                at++;
            }
        }
        return found == negated ? -1 : Math.min(at + 1, pattern.length);
    }

    private boolean inRange(byte from, byte to, byte one) {
        byte low = fold((byte) Math.min(from, to));
        byte high = fold((byte) Math.max(from, to));
        byte it = fold(one);
        return it >= low && it <= high;
    }

    private boolean same(byte one, byte other) {
        return fold(one) == fold(other);
    }

    private byte fold(byte one) {
        return ignoreCase && one >= 'A' && one <= 'Z' ? (byte) (one + ('a' - 'A')) : one;
    }
}
