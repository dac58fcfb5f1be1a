package dev.huck.log.chronicle;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Corrupts files by flipping bits. */
final class BitFlipper {
    private BitFlipper() {}

    /** Flips one bit in each occurrence of a pattern, and returns the number of occurrences. */
    static int flipAll(Path file, byte[] pattern) throws IOException {
        // A segment is megabytes of zeros, which the comparison of one other byte skips quickly.
        int nonZero = Math.max(0, Arrays.mismatch(pattern, new byte[pattern.length]));
        int middle = pattern.length / 2;
        byte[] bytes = Files.readAllBytes(file);
        int found = 0;
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            for (int at = 0; at + pattern.length <= bytes.length; at++) {
                if (bytes[at + nonZero] == pattern[nonZero]
                        && Arrays.equals(bytes, at, at + pattern.length, pattern, 0, pattern.length)) {
                    out.seek((long) at + middle);
                    out.write(pattern[middle] ^ 0x10);
                    found++;
                }
            }
        }
        return found;
    }
}
