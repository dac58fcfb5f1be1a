package dev.huck.log.lmdb;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/**
 * Reads and writes the record of the log's bounds, which is kept separately from the entries. The meta database
 * contains only this record, in two copies, so that a single flipped bit can't lose the log. The record's format
 * version is the version of the whole store. Value: format version (1 byte), CRC32C of the rest (4), transaction id
 * (8), index and term of the base (16), of the last entry (16), and of the first entry of each term (16 each).
 *
 * <p>Every transaction writes the bounds record. A record from an earlier transaction therefore means that a later
 * write never reached the disk.
 *
 * <p>Not thread-safe: the writer and each reader have their own codec.
 */
final class LmdbLogBoundsCodec {
    private static final int HEADER_BYTES = 1 + Integer.BYTES;
    private static final int POSITION_BYTES = 2 * Long.BYTES;
    private static final int BASE = HEADER_BYTES + Long.BYTES;
    private static final int LAST = BASE + POSITION_BYTES;
    private static final int TERMS = LAST + POSITION_BYTES;
    private static final byte FORMAT = 3;

    // Format 1 also used the first key, so a log in that format is recognised and refused.
    private static final List<String> KEYS = List.of("base", "copy");

    private final Path file;
    private final List<ByteBuffer> keys =
            KEYS.stream().map(LmdbLogBoundsCodec::key).toList();
    private final ByteBuffer record = ByteBuffer.allocateDirect(TERMS + TermHistory.MAX_TERMS * POSITION_BYTES);

    /**
     * Creates a codec for the bounds record of one data file.
     *
     * @param file the data file, for error messages
     */
    LmdbLogBoundsCodec(Path file) {
        this.file = file;
    }

    private static ByteBuffer key(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    }

    /** Whether a key belongs to one of the two copies of the bounds record. */
    static boolean isKey(byte[] key) {
        return KEYS.contains(new String(key, StandardCharsets.US_ASCII));
    }

    /** Writes both copies of the bounds record. */
    void put(Dbi<ByteBuffer> meta, Txn<ByteBuffer> transaction, LmdbLogState log) {
        record.clear().put(FORMAT).putInt(0).putLong(transaction.id());
        put(log.base());
        put(log.last());
        log.terms().termStarts().forEach(this::put);
        record.flip().putInt(1, checksum(record));
        for (ByteBuffer key : keys) {
            meta.put(transaction, key.rewind(), record.rewind());
        }
    }

    private void put(LogPosition position) {
        record.putLong(position.index()).putLong(position.term());
    }

    /** Whether neither copy of the bounds record exists. */
    boolean isNew(Dbi<ByteBuffer> meta, Txn<ByteBuffer> transaction) {
        return keys.stream().allMatch(key -> meta.get(transaction, key.rewind()) == null);
    }

    /** Reads the first intact copy of the bounds record, in a read-only transaction. */
    LmdbLogState get(Dbi<ByteBuffer> meta, Txn<ByteBuffer> transaction) throws IOException {
        IOException problem = new CorruptLogException(file + ": the record of the log's bounds is missing", 0);
        for (ByteBuffer key : keys) {
            ByteBuffer value = meta.get(transaction, key.rewind());
            if (value != null) {
                try {
                    return decode(value, transaction.id());
                } catch (IOException e) {
                    problem = e;
                }
            }
        }
        throw problem;
    }

    /**
     * Decodes a bounds record.
     *
     * @param transaction the id of the last committed transaction
     * @throws CorruptLogException if the record is damaged or comes from an earlier transaction
     */
    LmdbLogState decode(ByteBuffer value, long transaction) throws IOException {
        if (value.remaining() <= HEADER_BYTES || value.getInt(1) != checksum(value)) {
            throw new CorruptLogException(file + ": the record of the log's bounds is damaged", 0);
        }
        if (value.get(0) != FORMAT) {
            throw new IOException(
                    file + ": format " + value.get(0) + " is not supported; this version reads format " + FORMAT);
        }
        long written = value.getLong(HEADER_BYTES);
        if (written != transaction) {
            throw new CorruptLogException(
                    file + ": the record of the log's bounds is from transaction " + written + ", but the last one was "
                            + transaction + ": a write was lost",
                    0);
        }
        List<LogPosition> begins = new ArrayList<>();
        for (int at = TERMS; at < value.remaining(); at += POSITION_BYTES) {
            begins.add(position(value, at));
        }
        return new LmdbLogState(position(value, BASE), position(value, LAST), new TermHistory(begins), true);
    }

    private static LogPosition position(ByteBuffer value, int at) {
        return new LogPosition(value.getLong(at), value.getLong(at + Long.BYTES));
    }

    private static int checksum(ByteBuffer record) {
        CRC32C crc = new CRC32C();
        crc.update(record.slice(HEADER_BYTES, record.remaining() - HEADER_BYTES));
        return (int) crc.getValue();
    }
}
