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
 * Records in its own file up to where the log was synced, and the last entry there. Missing data before that position
 * is therefore recognised as damage rather than a torn write, and the last entry is known even if its record is
 * damaged.
 *
 * <p>The file is written after each sync but not synced itself, so a power failure may take its last update. The boot
 * id tells whether there was one.
 */
final class SyncedMark implements Closeable {
    /** The file's name. */
    static final String FILE = "last-sync";

    private static final byte FORMAT = 1;
    private static final int BYTES = 1 + 2 * Integer.BYTES + 4 * Long.BYTES;

    // Not a FileChannel, because interrupting the writing thread would close it.
    private final RandomAccessFile file;
    private final int run;
    private final ByteBuffer word = ByteBuffer.allocate(BYTES);

    /**
     * The file's content when it was opened.
     *
     * @param number of the segment; 0 if unknown
     * @param offset in it up to which everything was synced
     * @param last entry there
     * @param isCurrent whether no power failure can have taken a later update
     */
    record Word(long number, long offset, LogPosition last, boolean isCurrent) {
        static final Word NONE = new Word(0, 0, LogPosition.START, false);
    }

    /** Opens or creates the file. Its existence marks a directory as a log, so it is created first. */
    SyncedMark(Path directory) throws IOException {
        byte[] id = BootId.current().getBytes(StandardCharsets.UTF_8);
        this.run = Record.checksum(id, 0, id.length);
        this.file = new RandomAccessFile(directory.resolve(FILE).toFile(), "rw");
    }

    /** Reads a log's file; returns nothing if it is new or damaged. */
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
