package dev.huck.log.chronicle;

import dev.huck.raft.api.internal.BootId;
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
 * bounds changes (4), last entry (16), length of the following (4), {@link LogBounds#encode}.
 */
final class ChronicleSyncMarker implements Closeable {
    /** The name of the marker file in the log's directory. */
    static final String FILE = "synced";

    private static final byte FORMAT = 2;
    private static final int UNKNOWN_BOOT_ID = 0;
    private static final int CHECKSUM_END = 1 + Integer.BYTES;
    private static final int HEADER_BYTES = CHECKSUM_END + 3 * Integer.BYTES + 3 * Long.BYTES;

    /** The decoded content of the marker file. */
    private record MarkerContent(long queuePosition, LogBounds bounds, boolean current) {
        static final MarkerContent NONE =
                new MarkerContent(ChronicleQueuePosition.NONE, ChronicleLogView.EMPTY.bounds(), false);
    }

    // The file is not opened as a FileChannel, because interrupting the writing thread would close a channel.
    private final RandomAccessFile file;
    private final int bootIdChecksum;
    private final MarkerContent initialContent;
    private long queuePosition;

    private ChronicleSyncMarker(RandomAccessFile file, int bootIdChecksum, MarkerContent initialContent) {
        this.file = file;
        this.bootIdChecksum = bootIdChecksum;
        this.initialContent = initialContent;
        this.queuePosition = initialContent.queuePosition;
    }

    /**
     * Creates the marker file if it is missing. Its existence identifies a directory as a log, so it is created before
     * any other file.
     */
    static void create(Path log) throws IOException {
        new RandomAccessFile(log.resolve(FILE).toFile(), "rw").close();
    }

    /** Opens or creates the marker file. */
    static ChronicleSyncMarker open(Path log) throws IOException {
        RandomAccessFile file = new RandomAccessFile(log.resolve(FILE).toFile(), "rw");
        boolean opened = false;
        try {
            byte[] record = new byte[(int) file.length()];
            file.readFully(record);
            byte[] name = BootId.current().getBytes(StandardCharsets.UTF_8);
            int bootIdChecksum = name.length == 0 ? UNKNOWN_BOOT_ID : checksum(name, 0, name.length);
            opened = true;
            return new ChronicleSyncMarker(file, bootIdChecksum, decode(record, bootIdChecksum));
        } finally {
            if (!opened) {
                file.close();
            }
        }
    }

    /**
     * Returns the synced queue position, or {@link ChronicleQueuePosition#NONE} if the marker file is new, damaged or has another
     * format.
     */
    long queuePosition() {
        return queuePosition;
    }

    /** Returns the log's bounds that the marker file held when it was opened. */
    LogBounds bounds() {
        return initialContent.bounds;
    }

    /** Whether the marker was written since the last boot, so that no power failure can have lost a later update. */
    boolean isCurrent() {
        return initialContent.current;
    }

    void advanceTo(long newPosition, LogBounds bounds) throws IOException {
        if (newPosition > queuePosition) {
            file.seek(0);
            file.write(encode(bootIdChecksum, newPosition, bounds));
            queuePosition = newPosition;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static byte[] encode(int bootIdChecksum, long queuePosition, LogBounds bounds) {
        byte[] rest = bounds.encode();
        ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + rest.length)
                .put(FORMAT)
                .putInt(0)
                .putInt(bootIdChecksum)
                .putLong(queuePosition)
                .putInt(bounds.truncations().boundsChanges())
                .putLong(bounds.last().index())
                .putLong(bounds.last().term())
                .putInt(rest.length)
                .put(rest);
        return record.putInt(1, checksum(record.array(), CHECKSUM_END, record.capacity() - CHECKSUM_END))
                .array();
    }

    private static MarkerContent decode(byte[] record, int currentBootIdChecksum) {
        if (record.length < HEADER_BYTES + LogBounds.MIN_BYTES || record[0] != FORMAT) {
            return MarkerContent.NONE;
        }
        ByteBuffer buffer = ByteBuffer.wrap(record, 1, record.length - 1);
        int recorded = buffer.getInt();
        int bootIdChecksum = buffer.getInt();
        long queuePosition = buffer.getLong();
        int changes = buffer.getInt();
        long index = buffer.getLong();
        long term = buffer.getLong();
        int rest = buffer.getInt();
        if (rest < LogBounds.MIN_BYTES
                || rest > buffer.remaining()
                || recorded != checksum(record, CHECKSUM_END, HEADER_BYTES - CHECKSUM_END + rest)) {
            return MarkerContent.NONE;
        }
        buffer.limit(buffer.position() + rest);
        return new MarkerContent(
                queuePosition,
                LogBounds.decode(new LogPosition(index, term), changes, buffer),
                bootIdChecksum == currentBootIdChecksum && bootIdChecksum != UNKNOWN_BOOT_ID);
    }

    private static int checksum(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
