package dev.huck.json;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/** Reads what a {@link ByteWriter} has written. Damaged bytes cause an {@link IndexOutOfBoundsException}. */
final class ByteReader {
    private final byte[] bytes;
    private int position;

    ByteReader(byte[] bytes) {
        this.bytes = bytes;
    }

    int position() {
        return position;
    }

    boolean hasRemaining() {
        return position < bytes.length;
    }

    int readByte() {
        return Byte.toUnsignedInt(bytes[position++]);
    }

    byte[] read(int count) {
        Objects.checkFromIndexSize(position, count, bytes.length);
        position += count;
        return Arrays.copyOfRange(bytes, position - count, position);
    }

    byte[] readRest() {
        return read(bytes.length - position);
    }

    byte[] readArray() {
        return read(readInt());
    }

    int readInt() {
        return Math.toIntExact(readLong());
    }

    long readLong() {
        int tag = readByte();
        if (tag < Long.BYTES) {
            return appendBytes(-1, Long.BYTES - tag);
        }
        return tag < ByteWriter.FIRST_LARGE_TAG
                ? tag - ByteWriter.SMALL_OFFSET
                : appendBytes(0, tag - ByteWriter.FIRST_LARGE_TAG + 1);
    }

    long readFixedLong() {
        return appendBytes(0, Long.BYTES) ^ Long.MIN_VALUE;
    }

    private long appendBytes(long high, int count) {
        long value = high;
        for (int i = 0; i < count; i++) {
            value = value << Byte.SIZE | readByte();
        }
        return value;
    }

    String readString() {
        int start = position;
        int end = start;
        while (bytes[end] > 1) {
            end++;
        }
        String ascii = new String(bytes, start, end - start, StandardCharsets.ISO_8859_1);
        position = end;
        int first = readByte();
        if (first == 0) {
            return ascii;
        }
        StringBuilder text = new StringBuilder(ascii);
        for (; first != 0; first = readByte()) {
            text.append((char) readChar(first));
        }
        return text.toString();
    }

    private int readChar(int first) {
        if (first == 1) {
            return readByte() - 1;
        } else if (first < 0x80) {
            return first;
        } else if (first < 0xE0) {
            return (first & 0x1F) << 6 | (readByte() & 0x3F);
        }
        return (first & 0x0F) << 12 | (readByte() & 0x3F) << 6 | (readByte() & 0x3F);
    }
}
