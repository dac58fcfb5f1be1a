package dev.huck.example.clone.rdb;

import org.jspecify.annotations.Nullable;

/** Decompresses LZF, the string compression of RDB files, which consists of literal runs and back-references. */
final class LzfDecompressor {
    private LzfDecompressor() {}

    /** Decompresses a string. The output is allocated only after a dry run has confirmed the declared size. */
    static byte[] expand(byte[] in, int size) throws RdbException {
        if (decode(in, null) != size) {
            throw RdbException.damaged("a compressed string has another length than it says");
        }
        byte[] out = new byte[size];
        decode(in, out);
        return out;
    }

    /**
     * Returns the decompressed length, or -1 if the input is malformed. With a null output, only the length is
     * computed.
     */
    private static long decode(byte[] in, byte @Nullable [] out) {
        long to = 0;
        int at = 0;
        while (at < in.length) {
            int control = in[at++] & 0xff;
            int length = control >> 5;
            int needed = length == 0 ? control + 1 : length == 7 ? 2 : 1;
            if (needed > in.length - at) {
                return -1;
            }
            if (length == 0) {
                if (out != null) {
                    System.arraycopy(in, at, out, (int) to, needed);
                }
                at += needed;
                to += needed;
                continue;
            }
            length += 2 + (length == 7 ? in[at++] & 0xff : 0);
            long from = to - ((control & 0x1f) << 8) - (in[at++] & 0xff) - 1;
            if (from < 0) {
                return -1;
            }
            for (int i = 0; out != null && i < length; i++) {
                // The copy goes byte by byte because a back-reference may overlap its own output.
                out[(int) to + i] = out[(int) from + i];
            }
            to += length;
        }
        return to;
    }
}
