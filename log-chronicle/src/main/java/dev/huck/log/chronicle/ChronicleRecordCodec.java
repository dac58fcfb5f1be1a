package dev.huck.log.chronicle;

import dev.huck.log.chronicle.ChronicleRecordHeader.UnknownFormatException;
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
final class ChronicleRecordCodec {
    /** The size of the header, which precedes the payload. */
    static final int HEADER_BYTES = 48;

    /** The only format version that this codec reads and writes. */
    static final byte FORMAT = 2;

    private final int key;
    private final ByteBuffer indexAndTerm = ByteBuffer.allocate(2 * Long.BYTES);
    private final ByteBuffer keyAndOffset = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
    private final CRC32C crc = new CRC32C();

    /**
     * Creates a codec for the records of one queue.
     *
     * @param key the queue's random key, which is part of each header's checksum
     */
    ChronicleRecordCodec(int key) {
        this.key = key;
    }

    /** Writes a header at the start of an array, without its checksum; call {@link #writeHeaderChecksum} next. */
    void encode(
            ChronicleRecordType kind,
            int part,
            long queuePosition,
            LogPosition position,
            long syncedPosition,
            int boundsChanges,
            byte[] header,
            ByteSlice payload) {
        boolean begun = ChronicleQueuePosition.segment(syncedPosition) == ChronicleQueuePosition.segment(queuePosition);
        ByteBuffer.wrap(header)
                .putInt(0)
                .put(FORMAT)
                .put(kind.code())
                .putShort((short) part)
                .putLong(queuePosition)
                .putLong(position.index())
                .putLong(position.term())
                .putInt(begun ? ChronicleQueuePosition.sequence(syncedPosition) + 1 : 0)
                .putInt(boundsChanges)
                .putInt(payload.length())
                .putInt(checksum(position.index(), position.term(), payload));
    }

    /** Writes a header's checksum once its offset is known. */
    void writeHeaderChecksum(byte[] header, long offset) {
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
    ChronicleRecordHeader decode(byte[] bytes, int at, long offset) throws UnknownFormatException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, at, HEADER_BYTES);
        if (buffer.getInt() != headerChecksum(bytes, at, offset)) {
            return null;
        }
        byte format = buffer.get();
        if (format != FORMAT) {
            throw new UnknownFormatException(format);
        }
        ChronicleRecordType kind = ChronicleRecordType.of(buffer.get());
        if (kind == null) {
            return null;
        }
        int part = Short.toUnsignedInt(buffer.getShort());
        long queuePosition = buffer.getLong();
        return new ChronicleRecordHeader(
                kind,
                part,
                queuePosition,
                buffer.getLong(),
                buffer.getLong(),
                ChronicleQueuePosition.of(ChronicleQueuePosition.segment(queuePosition), 0) + buffer.getInt() - 1,
                buffer.getInt(),
                buffer.getInt(),
                buffer.getInt());
    }

    /** Whether a payload has the checksum that its header records. */
    boolean matches(ChronicleRecordHeader header, ByteSlice payload) {
        return checksum(header.index(), header.term(), payload) == header.payloadChecksum();
    }

    private int headerChecksum(byte[] bytes, int at, long offset) {
        crc.reset();
        crc.update(keyAndOffset.putInt(0, key).putLong(Integer.BYTES, offset).array());
        crc.update(bytes, at + Integer.BYTES, HEADER_BYTES - Integer.BYTES);
        return (int) crc.getValue();
    }

    private int checksum(long index, long term, ByteSlice payload) {
        crc.reset();
        crc.update(indexAndTerm.putLong(0, index).putLong(Long.BYTES, term).array());
        crc.update(payload.bytes(), payload.offset(), payload.length());
        return (int) crc.getValue();
    }
}
