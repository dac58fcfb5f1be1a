package dev.huck.runtime.entry;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/** Compresses the commands of an entry: the length of the original (4 bytes), then a zlib stream. */
final class EntryCompression {
    /** The highest compression ratio that zlib can reach; a larger claimed length means that the entry is damaged. */
    private static final int MAX_COMPRESSION_RATIO = 1032;

    private static final int CHUNK = 64 << 10;

    private EntryCompression() {}

    /** Compresses the bytes from {@code from} on; returns an empty array if that would save less than an eighth. */
    static byte[] compress(byte[] original, int from) {
        int length = original.length - from;
        int maxLength = length - length / 8;
        if (maxLength <= Integer.BYTES) {
            return new byte[0];
        }
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(original, from, length);
            deflater.finish();
            byte[] out = new byte[Math.min(maxLength, CHUNK)];
            ByteBuffer.wrap(out).putInt(length);
            int filled = Integer.BYTES;
            while (!deflater.finished()) {
                if (filled == out.length) {
                    if (filled == maxLength) {
                        return new byte[0];
                    }
                    out = Arrays.copyOf(out, Math.min(maxLength, 2 * out.length));
                }
                filled += deflater.deflate(out, filled, out.length - filled);
            }
            return Arrays.copyOf(out, filled);
        } finally {
            deflater.end();
        }
    }

    /** Decompresses the bytes that {@link #compress} returned. */
    static ByteBuffer decompress(ByteBuffer in) {
        int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (length < 0 || length / MAX_COMPRESSION_RATIO > in.remaining()) {
            throw damaged(null);
        }
        byte[] original = new byte[length];
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(in);
            int filled = 0;
            while (filled < length) {
                int more = inflater.inflate(original, filled, length - filled);
                if (more == 0) {
                    throw damaged(null);
                }
                filled += more;
            }
            // The inflater reads the checksum only when it is asked for more output.
            if (inflater.inflate(new byte[1]) != 0 || !inflater.finished()) {
                throw damaged(null);
            }
            return ByteBuffer.wrap(original);
        } catch (DataFormatException e) {
            throw damaged(e);
        } finally {
            inflater.end();
        }
    }

    private static IllegalArgumentException damaged(@Nullable Exception cause) {
        return new IllegalArgumentException("a compressed entry is damaged", cause);
    }
}
