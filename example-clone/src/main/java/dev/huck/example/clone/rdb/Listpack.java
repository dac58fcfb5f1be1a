package dev.huck.example.clone.rdb;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads a listpack, the compact encoding that Redis uses for streams since 5.0 and for other collections since 7.0.
 * Each element ends with its own length, for reading backwards.
 */
final class Listpack extends PackedElementReader {
    /** The element count in the header if the real count does not fit into 16 bits. */
    static final int UNKNOWN_COUNT = 0xffff;

    private static final int HEADER = 6;
    private static final int LONG_STRING = 0xf0;
    private static final int BITS_64 = 0xf4;

    private final long count;
    private long seen;

    Listpack(byte[] bytes) throws RdbException {
        super(bytes);
        check(unsigned(4) == bytes.length);
        count = unsigned(2);
    }

    @Override
    boolean hasNext() throws RdbException {
        boolean isEnd = isAtEnd();
        check(!isEnd || seen == count || count == UNKNOWN_COUNT);
        return !isEnd;
    }

    @Override
    byte[] read() throws RdbException {
        seen++;
        int start = position();
        byte[] element = content(readByte());
        int length = position() - start;
        int width = widthOfLength(length);
        // Redis 7 sometimes starts the trailing length with a redundant zero byte, which newer servers omit.
        boolean mayBeShorter = length >>> (7 * (width - 1)) == 0 && width > 1;
        skip(readByte() != 0 && mayBeShorter ? width - 2 : width - 1);
        return element;
    }

    private byte[] content(int form) throws RdbException {
        if (form < 0x80) {
            return RdbInput.digits(form);
        } else if (form < 0xc0) {
            return take(form & 0x3f);
        } else if (form < 0xe0) {
            return RdbInput.digits((form << 8 | readByte()) << 19 >> 19); // The element is a signed 13-bit integer.
        } else if (form < LONG_STRING) {
            return take((form & 0x0f) << 8 | readByte());
        } else if (form == LONG_STRING) {
            return take(unsigned(4));
        }
        check(form <= BITS_64);
        return RdbInput.digits(signed(form == BITS_64 ? 8 : form - LONG_STRING + 1));
    }

    /** Reads the next element, which must be an integer. */
    long number() throws RdbException {
        byte[] digits = next();
        check(digits.length <= 20);
        try {
            return Long.parseLong(new String(digits, StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            throw RdbException.damaged("text where a number belongs");
        }
    }

    /**
     * Returns the number of bytes of an element's trailing length, at seven bits per byte. Except for the first
     * threshold, the thresholds of Redis 7 are one lower than necessary.
     */
    private static int widthOfLength(int length) {
        if (length < 1 << 7) {
            return 1;
        }
        int width = 2;
        while (width < 5 && length >= (1 << (7 * width)) - 1) {
            width++;
        }
        return width;
    }

    /** Encodes elements as a listpack. */
    static final class ListpackBuilder {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final RdbOutput out = new RdbOutput(bytes);
        private int count;

        void number(long number) {
            int start = bytes.size();
            if (number >= 0 && number < 0x80) {
                out.writeByte((int) number);
            } else if (number == (short) number) {
                out.writeByte(LONG_STRING + 1);
                out.littleEndian(number, Short.BYTES);
            } else {
                out.writeByte(BITS_64);
                out.littleEndian(number, Long.BYTES);
            }
            end(start);
        }

        void string(byte[] string) {
            int start = bytes.size();
            if (string.length < 0x40) {
                out.writeByte(0x80 | string.length);
            } else {
                out.writeByte(LONG_STRING);
                out.littleEndian(string.length, Integer.BYTES);
            }
            bytes.writeBytes(string);
            end(start);
        }

        private void end(int start) {
            int length = bytes.size() - start;
            int width = widthOfLength(length);
            for (int i = width - 1; i >= 0; i--) {
                out.writeByte((length >> (7 * i) & 0x7f) | (i == width - 1 ? 0 : 0x80));
            }
            count++;
        }

        byte[] build() {
            int length = HEADER + bytes.size() + 1;
            return ByteBuffer.allocate(length)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(length)
                    .putShort((short) Math.min(count, UNKNOWN_COUNT))
                    .put(bytes.toByteArray())
                    .put((byte) END)
                    .array();
        }
    }
}
