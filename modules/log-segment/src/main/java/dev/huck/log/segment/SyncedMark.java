package dev.huck.log.segment;

import dev.huck.raft.api.spi.BootId;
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
final class SyncedMark implements Closeable {
    /** The name of the marker file in the log's directory. */
    static final String FILE = "last-sync";

    private static final byte FORMAT = 1;
    private static final int BYTES = 1 + 2 * Integer.BYTES + 4 * Long.BYTES;

    // Not a FileChannel, because interrupting the writing thread would close it.
    private final RandomAccessFile file;
    private final int run;
    private final ByteBuffer word = ByteBuffer.allocate(BYTES);

    /**
     * The decoded content of the marker file.
     *
     * @param number the number of the segment that was synced last; 0 if unknown
     * @param offset the offset up to which that segment was synced
     * @param last the position of the last synced entry
     * @param isCurrent whether the marker was written since the last boot, so that no power failure can have lost a
     *     later update
     */
    record Word(long number, long offset, LogPosition last, boolean isCurrent) {
        static final Word NONE = new Word(0, 0, LogPosition.START, false);
    }

    /**
     * Opens or creates the marker file. Its existence identifies a directory as a log, so it is created before any
     * segment.
     */
    SyncedMark(Path directory) throws IOException {
        byte[] id = BootId.current().getBytes(StandardCharsets.UTF_8);
        this.run = Record.checksum(id, 0, id.length);
        this.file = new RandomAccessFile(directory.resolve(FILE).toFile(), "rw");
    }

    /** Reads a log's marker file, and returns {@link Word#NONE} if the file is new or damaged. */
    static Word read(Path directory) throws IOException {
        try (SyncedMark mark = new SyncedMark(directory)) {
            ByteBuffer word = mark.word;
            boolean isWhole = mark.file.read(mark.word.array()) == BYTES && word.get() == FORMAT;
            if (!isWhole || word.getInt() != mark.checksum()) {
                return Word.NONE;
            }
            boolean isCurrent = word.getInt() == mark.run && !BootId.current().isEmpty();
            return new Word(word.getLong(), word.getLong(), new LogPosition(word.getLong(), word.getLong()), isCurrent);
        }
    }

    void write(long number, long offset, LogPosition last) throws IOException {
        word.clear().put(FORMAT).putInt(0).putInt(run).putLong(number).putLong(offset);
        word.putLong(last.index()).putLong(last.term());
        word.putInt(1, checksum());
        file.seek(0);
        file.write(word.array());
    }

    private int checksum() {
        return Record.checksum(word.array(), 1 + Integer.BYTES, BYTES - 1 - Integer.BYTES);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
