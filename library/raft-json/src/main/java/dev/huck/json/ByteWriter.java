package dev.huck.json;

import java.util.Arrays;

/** Writes values so that their bytes sort as the values do, and so that no value's bytes begin with another's. Snapshots contain these forms. */
final class ByteWriter {
    /** The first byte of an integer is the integer plus this offset, unless it says how many bytes follow. */
    static final int SMALL_OFFSET = 0x18;

    static final int FIRST_LARGE_TAG = 0x100 - Long.BYTES;

    private final int version;
    private byte[] bytes = new byte[128];
    private int length;

    /** @param version the version of the service, whose later additions are left out */
    ByteWriter(int version) {
        this.version = version;
    }

    ByteWriter() {
        this(Integer.MAX_VALUE);
    }

    int version() {
        return version;
    }

    int length() {
        return length;
    }

    byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    private void reserve(long more) {
        if (length + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.toIntExact(Math.max(length + more, length + (long) length / 2)));
        }
    }

    ByteWriter writeByte(int value) {
        reserve(1);
        bytes[length++] = (byte) value;
        return this;
    }

    ByteWriter write(byte[] from) {
        return write(from, 0, from.length);
    }

    ByteWriter write(byte[] from, int offset, int count) {
        reserve(count);
        System.arraycopy(from, offset, bytes, length, count);
        length += count;
        return this;
    }

    /** Writes an array with its length, so that shorter arrays sort first. */
    ByteWriter writeArray(byte[] array) {
        return writeLong(array.length).write(array);
    }

    /** Writes one to nine bytes. */
    ByteWriter writeLong(long value) {
        if (value >= Long.BYTES - SMALL_OFFSET && value < FIRST_LARGE_TAG - SMALL_OFFSET) {
            return writeByte((int) value + SMALL_OFFSET);
        }
        int count = Long.BYTES - Long.numberOfLeadingZeros(value < 0 ? ~value : value) / Byte.SIZE;
        return writeByte(value < 0 ? Long.BYTES - count : FIRST_LARGE_TAG - 1 + count)
                .writeLowBytes(value, count);
    }

    /** Writes eight bytes. */
    ByteWriter writeFixedLong(long value) {
        return writeLowBytes(value ^ Long.MIN_VALUE, Long.BYTES);
    }

    private ByteWriter writeLowBytes(long value, int count) {
        reserve(count);
        for (int shift = Byte.SIZE * (count - 1); shift >= 0; shift -= Byte.SIZE) {
            bytes[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    /**
     * Writes each {@code char} as UTF-8 would, and then a zero. So text sorts as strings do, and keeps half a surrogate pair. The
     * characters 0 and 1 become the pairs 1, 1 and 1, 2.
     */
    ByteWriter writeString(String text) {
        reserve(text.length() + 1L);
        int at = 0;
        for (char c; at < text.length() && (c = text.charAt(at)) > 1 && c < 0x80; at++) {
            bytes[length + at] = (byte) c;
        }
        length += at;
        for (; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c <= 1) {
                writeByte(1).writeByte(c + 1);
            } else if (c < 0x80) {
                writeByte(c);
            } else if (c < 0x800) {
                writeByte(0xC0 | c >> 6).writeByte(0x80 | (c & 0x3F));
            } else {
                writeByte(0xE0 | c >> 12).writeByte(0x80 | (c >> 6 & 0x3F)).writeByte(0x80 | (c & 0x3F));
            }
        }
        return writeByte(0);
    }
}
