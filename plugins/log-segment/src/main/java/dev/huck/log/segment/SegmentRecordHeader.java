package dev.huck.log.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The header of an entry's record, big-endian. The header has its own checksum, so the entry of a damaged payload can
 * still be identified:
 *
 * <pre>
 *  0  CRC32C over the record's offset in its file, and the rest of the header
 *  4  key of the segment
 *  8  index
 * 16  term
 * 24  offset up to which the segment was synced when this was written
 * 28  length of the payload
 * 32  CRC32C of the payload
 * 36  payload, padded with zeros to a multiple of 4
 * </pre>
 *
 * <p>The checksum covers the offset and the key, so a record is valid only where it was written. Leftovers of an earlier use
 * of the file, misdirected writes and the contents of payloads are never mistaken for records.
 *
 * @param syncedOffset the offset up to which the segment was synced when this record was written
 * @param length the payload's length in bytes
 * @param checksum the CRC32C of the payload
 */
record SegmentRecordHeader(long index, long term, int syncedOffset, int length, int checksum) {
    /** The size of the header, which precedes the payload. */
    static final int HEADER_BYTES = 36;

    /** Records begin at offsets that are multiples of this number of bytes. */
    static final int ALIGNMENT = 4;

    /** The size of a record with a payload of this length. */
    static long bytes(int length) {
        return ((long) HEADER_BYTES + length + ALIGNMENT - 1) & -ALIGNMENT;
    }

    long bytes() {
        return bytes(length);
    }

    /** Encodes this header for the given segment key and file offset. */
    byte[] encode(int key, long offset) {
        byte[] head = new byte[HEADER_BYTES];
        ByteBuffer target = ByteBuffer.wrap(head)
                .putInt(0)
                .putInt(key)
                .putLong(index)
                .putLong(term)
                .putInt(syncedOffset)
                .putInt(length)
                .putInt(checksum);
        target.putInt(0, headerChecksum(head, 0, offset));
        return head;
    }

    /** Decodes a header, or returns null if the bytes are not an intact header. */
    static @Nullable SegmentRecordHeader decode(int key, long offset, byte[] bytes, int at) {
        ByteBuffer source = ByteBuffer.wrap(bytes, at, HEADER_BYTES);
        int recorded = source.getInt();
        if (source.getInt() != key || recorded != headerChecksum(bytes, at, offset)) {
            return null;
        }
        return new SegmentRecordHeader(
                source.getLong(), source.getLong(), source.getInt(), source.getInt(), source.getInt());
    }

    static int checksum(byte[] payload, int at, int length) {
        CRC32C crc = new CRC32C();
        crc.update(payload, at, length);
        return (int) crc.getValue();
    }

    private static int headerChecksum(byte[] bytes, int at, long offset) {
        CRC32C crc = new CRC32C();
        for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
            crc.update((int) (offset >>> shift));
        }
        crc.update(bytes, at + Integer.BYTES, HEADER_BYTES - Integer.BYTES);
        return (int) crc.getValue();
    }
}
