package dev.huck.example.clone.rdb;

/**
 * Readers for the compact Redis encodings that predate the {@link Listpack}. The clone never writes these encodings.
 */
final class LegacyRdbEncodings {
    /** A length byte with this value means that the real length follows in 32 bits. */
    private static final int LONG_LENGTH_MARKER = 254;

    private LegacyRdbEncodings() {}

    /**
     * Reads a ziplist, the encoding of small lists, hashes and sorted sets up to Redis 6.2. Each element starts with
     * the length of the previous element.
     */
    static final class Ziplist extends PackedElementReader {
        private final long count;
        private long seen;

        Ziplist(byte[] bytes) throws RdbException {
            super(bytes);
            check(unsigned(4) == bytes.length);
            skip(4); // Skip the offset of the last element.
            count = unsigned(2);
        }

        @Override
        boolean hasNext() throws RdbException {
            boolean isEnd = isAtEnd();
            check(!isEnd || seen == count || count == Listpack.UNKNOWN_COUNT);
            return !isEnd;
        }

        @Override
        byte[] read() throws RdbException {
            seen++;
            skip(readByte() == LONG_LENGTH_MARKER ? 4 : 0);
            int form = readByte();
            return switch (form >> 6) {
                case 0 -> take(form);
                case 1 -> take((form & 0x3f) << 8 | readByte());
                case 2 -> take(Integer.toUnsignedLong(Integer.reverseBytes((int) unsigned(4))));
                default -> RdbInput.digits(number(form));
            };
        }

        private long number(int form) throws RdbException {
            return switch (form) {
                case 0xfe -> signed(1);
                case 0xc0 -> signed(2);
                case 0xf0 -> signed(3);
                case 0xd0 -> signed(4);
                case 0xe0 -> signed(8);
                default -> {
                    check(form > 0xf0 && form < 0xfe);
                    yield form - 0xf1;
                }
            };
        }
    }

    /** Reads an intset, a set of integers that all have the same width. */
    static final class Intset extends PackedElementReader {
        private final int width;

        Intset(byte[] bytes) throws RdbException {
            super(bytes);
            width = (int) unsigned(4);
            check(width == 2 || width == 4 || width == 8);
            check(unsigned(4) * width == left());
        }

        @Override
        boolean hasNext() {
            return left() > 0;
        }

        @Override
        byte[] read() throws RdbException {
            return RdbInput.digits(signed(width));
        }
    }

    /** Reads a zipmap, the encoding of small hashes before Redis 2.6. A value may be followed by unused bytes. */
    static final class Zipmap extends PackedElementReader {
        private boolean isValue;

        Zipmap(byte[] bytes) throws RdbException {
            super(bytes);
            skip(1); // Skip the field count, which is valid only for small maps.
        }

        @Override
        boolean hasNext() throws RdbException {
            return !isAtEnd();
        }

        @Override
        byte[] read() throws RdbException {
            int first = readByte();
            long length = first == LONG_LENGTH_MARKER ? unsigned(4) : first;
            int unused = isValue ? readByte() : 0;
            byte[] element = take(length);
            skip(unused);
            isValue = !isValue;
            return element;
        }
    }
}
