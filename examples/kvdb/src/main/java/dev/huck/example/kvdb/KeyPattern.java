package dev.huck.example.kvdb;

import java.util.Arrays;

/** The pattern of {@code KEYS}: {@code *} matches any bytes, {@code ?} one byte, and {@code \} escapes the next. */
final class KeyPattern {
    private final byte[] pattern;

    KeyPattern(byte[] pattern) {
        this.pattern = pattern;
    }

    /** Returns bytes with which every matching key starts. */
    byte[] prefix() {
        int end = 0;
        while (end < pattern.length && "*?\\".indexOf(pattern[end]) < 0) {
            end++;
        }
        return Arrays.copyOf(pattern, end);
    }

    /** Backtracks only to the last star, so no pattern takes exponential time. */
    boolean matches(byte[] key) {
        int at = 0;
        int next = 0;
        int afterStar = -1;
        int retry = 0;
        while (at < pattern.length || next < key.length) {
            int literal = at + 1 < pattern.length && pattern[at] == '\\' ? at + 1 : at;
            if (at < pattern.length && pattern[at] == '*') {
                afterStar = ++at;
                retry = next;
            } else if (at < pattern.length
                    && next < key.length
                    && (pattern[at] == '?' || pattern[literal] == key[next])) {
                at = literal + 1;
                next++;
            } else if (afterStar >= 0 && retry < key.length) {
                at = afterStar;
                next = ++retry;
            } else {
                return false;
            }
        }
        return true;
    }
}
