package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.BootId;
import dev.huck.raft.api.spi.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A small file that records the queue position up to which the log was synced, and the log's bounds at that position.
 * Data missing before that position is therefore recognised as damage rather than a torn write, and the last entry is
 * known even if its record is damaged. Record headers carry the synced position too, but only for earlier records.
 *
 * <p>The marker is written after a sync, so it never claims more than a sync has confirmed. The marker itself is not
 * synced: a power failure may lose its last update or corrupt it, and then less damage is detected. A changed boot id
 * reveals that a power failure may have happened.
 *
 * <p>Content: format version (1 byte), CRC32C of the rest (4), CRC32C of the boot id (4), queue position (8), count of
 * bounds changes (4), last entry (16), length of the following (4), {@link Ends#encode}.
 */
final class SyncedMark implements Closeable {
    /** The name of the marker file in the log's directory. */
    static final String FILE = "synced";

    private static final byte FORMAT = 2;
    private static final int UNKNOWN = 0;
    private static final int SUM_BYTES = 1 + Integer.BYTES;
    private static final int HEADER_BYTES = SUM_BYTES + 3 * Integer.BYTES + 3 * Long.BYTES;

    /** The decoded content of the marker file. */
    private record Word(long place, Ends ends, boolean current) {
        static final Word NONE = new Word(Place.NONE, LogView.EMPTY.ends(), false);
    }

    // Not a FileChannel, because interrupting the writing thread would close it.
    private final RandomAccessFile file;
    private final int run;
    private final Word found;
    private long place;

    private SyncedMark(RandomAccessFile file, int run, Word found) {
        this.file = file;
        this.run = run;
        this.found = found;
        this.place = found.place;
    }

    /**
     * Creates the marker file if it is missing. Its existence identifies a directory as a log, so it is created before
     * any other file.
     */
    static void create(Path log) throws IOException {
        new RandomAccessFile(log.resolve(FILE).toFile(), "rw").close();
    }

    /** Opens or creates the marker file. */
    static SyncedMark open(Path log) throws IOException {
        RandomAccessFile file = new RandomAccessFile(log.resolve(FILE).toFile(), "rw");
        boolean opened = false;
        try {
            byte[] record = new byte[(int) file.length()];
            file.readFully(record);
            byte[] name = BootId.current().getBytes(StandardCharsets.UTF_8);
            int run = name.length == 0 ? UNKNOWN : checksum(name, 0, name.length);
            opened = true;
            return new SyncedMark(file, run, decode(record, run));
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    /**
     * Returns the synced queue position, or {@link Place#NONE} if the marker file is new, damaged or has another
     * format.
     */
    long place() {
        return place;
    }

    /** Returns the log's bounds that the marker file held when it was opened. */
    Ends ends() {
        return found.ends;
    }

    /** Whether the marker was written since the last boot, so that no power failure can have lost a later update. */
    boolean isCurrent() {
        return found.current;
    }

    void reached(long newPlace, Ends ends) throws IOException {
        if (newPlace > place) {
            file.seek(0);
            file.write(encode(run, newPlace, ends));
            place = newPlace;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static byte[] encode(int run, long place, Ends ends) {
        byte[] rest = ends.encode();
        ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + rest.length)
                .put(FORMAT)
                .putInt(0)
                .putInt(run)
                .putLong(place)
                .putInt(ends.cuts().changes())
                .putLong(ends.last().index())
                .putLong(ends.last().term())
                .putInt(rest.length)
                .put(rest);
        return record.putInt(1, checksum(record.array(), SUM_BYTES, record.capacity() - SUM_BYTES))
                .array();
    }

    private static Word decode(byte[] record, int thisRun) {
        if (record.length < HEADER_BYTES + Ends.MIN_BYTES || record[0] != FORMAT) {
            return Word.NONE;
        }
        ByteBuffer buffer = ByteBuffer.wrap(record, 1, record.length - 1);
        int recorded = buffer.getInt();
        int run = buffer.getInt();
        long place = buffer.getLong();
        int changes = buffer.getInt();
        long index = buffer.getLong();
        long term = buffer.getLong();
        int rest = buffer.getInt();
        if (rest < Ends.MIN_BYTES
                || rest > buffer.remaining()
                || recorded != checksum(record, SUM_BYTES, HEADER_BYTES - SUM_BYTES + rest)) {
            return Word.NONE;
        }
        buffer.limit(buffer.position() + rest);
        return new Word(
                place, Ends.decode(new LogPosition(index, term), changes, buffer), run == thisRun && run != UNKNOWN);
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
