package dev.huck.runtime.entry;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** The CRC32C of the engine's files and frames. A record with a trailer ends with the checksum of its other bytes. */
public final class Checksums {
    private Checksums() {}

    public static int of(byte[] bytes, int offset, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, offset, length);
        return (int) checksum.getValue();
    }

    /** Overwrites the last four bytes of a record with the trailer, and returns the record. */
    public static byte[] putTrailer(byte[] record) {
        int covered = record.length - Integer.BYTES;
        return ByteBuffer.wrap(record).putInt(covered, of(record, 0, covered)).array();
    }

    /** Whether a record has a correct trailer, and at least one byte before that trailer. */
    public static boolean hasValidTrailer(byte[] record) {
        int covered = record.length - Integer.BYTES;
        return covered > 0 && ByteBuffer.wrap(record).getInt(covered) == of(record, 0, covered);
    }
}
