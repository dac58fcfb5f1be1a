package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes a log entry as an LMDB record. Key: the index, 8 bytes, big-endian, so that LMDB's byte order is
 * the order of the indexes. Value: format version (1 byte), CRC32C of index, term and the payload's checksum (4), term
 * (8), CRC32C of the payload (4), payload. The term therefore survives a damaged payload.
 *
 * <p>Not thread-safe: the writer and each reader have their own codec.
 */
final class LmdbEntryCodec {
    private static final int HEADER_BYTES = 1 + Integer.BYTES + Long.BYTES + Integer.BYTES;
    private static final byte FORMAT = 2;

    private final Path file;
    private final ByteBuffer key = ByteBuffer.allocateDirect(Long.BYTES);
    private final ByteBuffer headerFields = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES);
    private final CRC32C crc = new CRC32C();

    /**
     * Creates a codec for the entries of one data file.
     *
     * @param file the data file, for error messages
     */
    LmdbEntryCodec(Path file) {
        this.file = file;
    }

    /** Encodes a log index as an LMDB key. The buffer is valid until the next call. */
    ByteBuffer key(long index) {
        return key.putLong(0, index).clear();
    }

    /** Decodes the log index in an LMDB key, or returns -1 if the key has the wrong length. */
    long index(ByteBuffer storedKey) {
        return storedKey.remaining() == Long.BYTES ? storedKey.getLong(storedKey.position()) : -1;
    }

    int valueBytes(LogEntry entry) {
        return Math.addExact(HEADER_BYTES, entry.payload().length);
    }

    void encode(LogEntry entry, ByteBuffer value) {
        int payloadChecksum = checksum(entry.payload());
        value.put(FORMAT);
        value.putInt(checksum(entry.index(), entry.term(), payloadChecksum));
        value.putLong(entry.term());
        value.putInt(payloadChecksum);
        value.put(entry.payload());
    }

    /** Decodes an entry, copying its payload out of LMDB's memory. */
    LogEntry decode(long index, ByteBuffer value) throws CorruptLogException {
        long term = term(index, value);
        int recorded = value.getInt(value.position() + HEADER_BYTES - Integer.BYTES);
        byte[] payload = new byte[value.remaining() - HEADER_BYTES];
        value.get(value.position() + HEADER_BYTES, payload);
        int computed = checksum(payload);
        if (recorded != computed) {
            throw damaged(index, "checksum is " + hex(computed) + ", recorded was " + hex(recorded));
        }
        return new LogEntry(index, term, payload);
    }

    /** Decodes only the term of an entry, which works even if the payload is damaged. */
    long term(long index, ByteBuffer value) throws CorruptLogException {
        if (value.remaining() < HEADER_BYTES) {
            throw damaged(index, "the record has only " + value.remaining() + " bytes");
        }
        int start = value.position();
        long term = value.getLong(start + 5);
        int recorded = value.getInt(start + 1);
        int computed = checksum(index, term, value.getInt(start + 13));
        // Another format byte means damage: a later version would have changed the store's format, which is checked
        // first.
        if (value.get(start) != FORMAT || recorded != computed) {
            throw damaged(index, "the record's header is damaged");
        }
        return term;
    }

    CorruptLogException damaged(long index, String what) {
        return new CorruptLogException(file + ": entry " + index + ": " + what, index);
    }

    private int checksum(long index, long term, int payloadChecksum) {
        headerFields.clear().putLong(index).putLong(term).putInt(payloadChecksum);
        return checksum(headerFields.array());
    }

    private int checksum(byte[] bytes) {
        crc.reset();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    private static String hex(int checksum) {
        return String.format("%08x", checksum);
    }
}
