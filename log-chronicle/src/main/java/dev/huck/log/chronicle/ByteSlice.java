package dev.huck.log.chronicle;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A range of a byte array, which is shared and not copied.
 *
 * @param bytes the shared array
 * @param offset where the range starts
 * @param length the number of bytes in the range
 */
@SuppressWarnings("ArrayRecordComponent") // Slices are never compared.
record ByteSlice(byte[] bytes, int offset, int length) {

    static ByteSlice of(byte[] bytes) {
        return new ByteSlice(bytes, 0, bytes.length);
    }

    ByteBuffer buffer() {
        return ByteBuffer.wrap(bytes, offset, length);
    }

    byte[] copy() {
        return Arrays.copyOfRange(bytes, offset, offset + length);
    }
}
