package dev.huck.raft.testkit.log;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A record of a {@link FileLogStore}: CRC32C over the other fields and the record's offset (4 bytes), length of the
 * payload (4), kind (1), index (8), term (8), payload.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record FileLogRecord(byte kind, long index, long term, byte[] payload) {
    /**
     * The kind of the first record, which holds the log's base. Its payload is the file's generation and initial
     * length.
     */
    static final byte BASE = 1;

    static final byte ENTRY = 2;

    private static final int HEADER = 25;
    static final int BASE_BYTES = HEADER + 2 * Long.BYTES;

    static FileLogRecord of(LogEntry entry) {
        return new FileLogRecord(ENTRY, entry.index(), entry.term(), entry.payload());
    }

    static FileLogRecord of(LogPosition base, long generation, long length) {
        byte[] payload = ByteBuffer.allocate(BASE_BYTES - HEADER)
                .putLong(generation)
                .putLong(length)
                .array();
        return new FileLogRecord(BASE, base.index(), base.term(), payload);
    }

    long generation() {
        return ByteBuffer.wrap(payload).getLong();
    }

    long firstLength() {
        return ByteBuffer.wrap(payload).getLong(Long.BYTES);
    }

    int bytes() {
        return HEADER + payload.length;
    }

    byte[] encode(long offset) {
        ByteBuffer buffer = ByteBuffer.allocate(bytes());
        buffer.putInt(0)
                .putInt(payload.length)
                .put(kind)
                .putLong(index)
                .putLong(term)
                .put(payload);
        return buffer.putInt(0, checksum(buffer.array(), 0, bytes(), offset)).array();
    }

    /** Reads the record at an offset; returns null if no intact record is there. */
    static @Nullable FileLogRecord read(byte[] bytes, long offset, @Nullable PlantedStoreBug bug) {
        int at = (int) offset;
        if (at + HEADER > bytes.length) {
            return null;
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes, at, bytes.length - at);
        int stored = buffer.getInt();
        int length = buffer.getInt();
        byte kind = buffer.get();
        long index = buffer.getLong();
        long term = buffer.getLong();
        byte[] payload = bug == PlantedStoreBug.LENGTH_IS_BELIEVED ? new byte[length] : null;
        if (length < 0 || length > buffer.remaining()) {
            return null;
        }
        long place = bug == PlantedStoreBug.RECORD_OF_ANOTHER_PLACE_IS_TAKEN ? 0 : offset;
        if (bug != PlantedStoreBug.CHECKSUM_IS_NOT_CHECKED && stored != checksum(bytes, at, HEADER + length, place)) {
            return null;
        }
        payload = payload == null ? new byte[length] : payload;
        buffer.get(payload);
        return new FileLogRecord(kind, index, term, payload);
    }

    private static int checksum(byte[] bytes, int at, int length, long place) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, at + Integer.BYTES, length - Integer.BYTES);
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, place));
        return (int) crc.getValue();
    }
}
