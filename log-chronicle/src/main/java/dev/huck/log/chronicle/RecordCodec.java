package dev.huck.log.chronicle;

import dev.huck.log.chronicle.RecordHeader.UnknownFormatException;
import dev.huck.raft.api.spi.LogPosition;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes records, big-endian. The header has its own checksum, so the entry of a damaged payload can still
 * be identified:
 *
 * <pre>
 *  0  CRC32C over the queue's key, the record's offset in its file, and the rest of the header
 *  4  format version (1 byte), record type (1), part (2)
 *  8  queue position
 * 16  index
 * 24  term
 * 32  how many records of the segment were synced (4), how often the log's bounds had changed (4)
 * 40  length of the payload
 * 44  CRC32C over index, term and payload
 * 48  payload
 * </pre>
 *
 * <p>A header is valid only at the offset where it was written. A misdirected write fails the checksum, and clients
 * can't forge a header inside a payload because they don't know the queue's key. It is therefore safe to search a
 * damaged file for headers.
 *
 * <p>Not thread-safe: the writer and each reader have their own codec.
 */
final class RecordCodec {
    /** The size of the header, which precedes the payload. */
    static final int HEADER_BYTES = 48;

    /** The only format version that this codec reads and writes. */
    static final byte FORMAT = 2;

    private final int key;
    private final ByteBuffer identity = ByteBuffer.allocate(2 * Long.BYTES);
    private final ByteBuffer whereabouts = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
    private final CRC32C crc = new CRC32C();

    /**
     * Creates a codec for the records of one queue.
     *
     * @param key the queue's random key, which is part of each header's checksum
     */
    RecordCodec(int key) {
        this.key = key;
    }

    /** Writes a header at the start of an array, without its checksum; call {@link #seal} next. */
    void encode(
            Kind kind,
            int part,
            long place,
            LogPosition position,
            long durable,
            int changes,
            byte[] header,
            Slice payload) {
        boolean begun = Place.segment(durable) == Place.segment(place);
        ByteBuffer.wrap(header)
                .putInt(0)
                .put(FORMAT)
                .put(kind.code())
                .putShort((short) part)
                .putLong(place)
                .putLong(position.index())
                .putLong(position.term())
                .putInt(begun ? Place.sequence(durable) + 1 : 0)
                .putInt(changes)
                .putInt(payload.length())
                .putInt(checksum(position.index(), position.term(), payload));
    }

    /** Writes a header's checksum once its offset is known. */
    void seal(byte[] header, long offset) {
        ByteBuffer.wrap(header).putInt(headerChecksum(header, 0, offset));
    }

    /**
     * Decodes a record header.
     *
     * @param at the header's position in the array
     * @param offset the record's offset in the file
     * @return the header, or null if the bytes are not an intact header
     * @throws UnknownFormatException if the header is intact but has another format version
     */
    @Nullable
    RecordHeader decode(byte[] bytes, int at, long offset) throws UnknownFormatException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, at, HEADER_BYTES);
        if (buffer.getInt() != headerChecksum(bytes, at, offset)) {
            return null;
        }
        byte format = buffer.get();
        if (format != FORMAT) {
            throw new UnknownFormatException(format);
        }
        Kind kind = Kind.of(buffer.get());
        if (kind == null) {
            return null;
        }
        int part = Short.toUnsignedInt(buffer.getShort());
        long place = buffer.getLong();
        return new RecordHeader(
                kind,
                part,
                place,
                buffer.getLong(),
                buffer.getLong(),
                Place.of(Place.segment(place), 0) + buffer.getInt() - 1,
                buffer.getInt(),
                buffer.getInt(),
                buffer.getInt());
    }

    /** Whether a payload has the checksum that its header records. */
    boolean matches(RecordHeader header, Slice payload) {
        return checksum(header.index(), header.term(), payload) == header.payloadChecksum();
    }

    private int headerChecksum(byte[] bytes, int at, long offset) {
        crc.reset();
        crc.update(whereabouts.putInt(0, key).putLong(Integer.BYTES, offset).array());
        crc.update(bytes, at + Integer.BYTES, HEADER_BYTES - Integer.BYTES);
        return (int) crc.getValue();
    }

    private int checksum(long index, long term, Slice payload) {
        crc.reset();
        crc.update(identity.putLong(0, index).putLong(Long.BYTES, term).array());
        crc.update(payload.bytes(), payload.offset(), payload.length());
        return (int) crc.getValue();
    }
}
