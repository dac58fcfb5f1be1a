package dev.huck.log.segment;

import dev.huck.raft.api.internal.BootId;
import dev.huck.raft.api.spi.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A small file that records the position up to which the log was synced, and the last entry at that position. Data
 * missing before that position is therefore recognised as damage rather than a torn write, and the last entry is known
 * even if its record is damaged.
 *
 * <p>The marker is written after each sync but is not synced itself, so a power failure may lose its last update. A
 * changed boot id reveals that a power failure may have happened.
 */
final class SegmentSyncMarker implements Closeable {
    /** The name of the marker file in the log's directory. */
    static final String FILE = "last-sync";

    private static final byte FORMAT = 1;
    private static final int BYTES = 1 + 2 * Integer.BYTES + 4 * Long.BYTES;

    // The file is not opened as a FileChannel, because interrupting the writing thread would close a channel.
    private final RandomAccessFile file;
    private final int bootIdChecksum;
    private final ByteBuffer buffer = ByteBuffer.allocate(BYTES);

    /**
     * The decoded content of the marker file.
     *
     * @param segmentNumber the number of the segment that was synced last; 0 if unknown
     * @param offset the offset up to which that segment was synced
     * @param last the position of the last synced entry
     * @param isCurrent whether the marker was written since the last boot, so that no power failure can have lost a
     *     later update
     */
    record MarkerContent(long segmentNumber, long offset, LogPosition last, boolean isCurrent) {
        static final MarkerContent NONE = new MarkerContent(0, 0, LogPosition.START, false);
    }

    /**
     * Opens or creates the marker file. Its existence identifies a directory as a log, so it is created before any
     * segment.
     */
    SegmentSyncMarker(Path directory) throws IOException {
        byte[] id = BootId.current().getBytes(StandardCharsets.UTF_8);
        this.bootIdChecksum = SegmentRecordHeader.checksum(id, 0, id.length);
        this.file = new RandomAccessFile(directory.resolve(FILE).toFile(), "rw");
    }

    /** Reads a log's marker file, and returns {@link MarkerContent#NONE} if the file is new or damaged. */
    static MarkerContent read(Path directory) throws IOException {
        try (SegmentSyncMarker mark = new SegmentSyncMarker(directory)) {
            ByteBuffer buffer = mark.buffer;
            boolean isComplete = mark.file.read(mark.buffer.array()) == BYTES && buffer.get() == FORMAT;
            if (!isComplete || buffer.getInt() != mark.checksum()) {
                return MarkerContent.NONE;
            }
            boolean isCurrent =
                    buffer.getInt() == mark.bootIdChecksum && !BootId.current().isEmpty();
            return new MarkerContent(
                    buffer.getLong(), buffer.getLong(), new LogPosition(buffer.getLong(), buffer.getLong()), isCurrent);
        }
    }

    void write(long segmentNumber, long offset, LogPosition last) throws IOException {
        buffer.clear()
                .put(FORMAT)
                .putInt(0)
                .putInt(bootIdChecksum)
                .putLong(segmentNumber)
                .putLong(offset);
        buffer.putLong(last.index()).putLong(last.term());
        buffer.putInt(1, checksum());
        file.seek(0);
        file.write(buffer.array());
    }

    private int checksum() {
        return SegmentRecordHeader.checksum(buffer.array(), 1 + Integer.BYTES, BYTES - 1 - Integer.BYTES);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
