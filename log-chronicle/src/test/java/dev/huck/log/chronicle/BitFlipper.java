package dev.huck.log.chronicle;

import java.util.Arrays;

/** Corrupts byte arrays by flipping bits. */
final class BitFlipper {
    private BitFlipper() {}

    /** Flips one bit in each occurrence of a pattern, and returns the number of occurrences. */
    static int flipAll(byte[] bytes, byte[] pattern) {
        int found = 0;
        for (int at = 0; at + pattern.length <= bytes.length; at++) {
            if (Arrays.equals(bytes, at, at + pattern.length, pattern, 0, pattern.length)) {
                bytes[at + pattern.length / 2] ^= 0x10;
                found++;
            }
        }
        return found;
    }
}
