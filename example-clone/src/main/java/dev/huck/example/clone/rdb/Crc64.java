package dev.huck.example.clone.rdb;

/** The checksum of RDB files and {@code DUMP} payloads: CRC-64 with the Jones polynomial. */
final class Crc64 {
    /** The Jones polynomial in bit-reversed form. */
    private static final long POLYNOMIAL = 0x95AC9329AC4BC9B5L;

    private static final long[] TABLE = table();

    private long sum;

    private static long[] table() {
        long[] table = new long[256];
        for (int i = 0; i < table.length; i++) {
            long sum = i;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                sum = (sum & 1) == 0 ? sum >>> 1 : sum >>> 1 ^ POLYNOMIAL;
            }
            table[i] = sum;
        }
        return table;
    }

    void add(int one) {
        sum = TABLE[(int) (sum ^ one) & 0xff] ^ sum >>> Byte.SIZE;
    }

    void add(byte[] bytes, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            add(bytes[i]);
        }
    }

    long sum() {
        return sum;
    }
}
