package dev.huck.raft.testkit.log.disk;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/**
 * A file with an unreadable sector, for tests of log stores: a read stops before the sector, or fails if it starts in
 * the sector.
 */
public final class BadSector extends RandomAccessFile {
    /** The sector's length in bytes. */
    public static final int BYTES = 4096;

    private final long sector;

    /**
     * Opens a file for reading.
     *
     * @param file an intact file
     * @param sector offset of the bad sector; a multiple of {@link #BYTES}
     * @throws IOException if the file can't be opened
     */
    public BadSector(Path file, long sector) throws IOException {
        super(file.toFile(), "r");
        this.sector = sector;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        long from = getFilePointer();
        if (from >= sector && from < sector + BYTES && length > 0) {
            throw new IOException("Input/output error");
        }
        boolean reaches = from < sector && from + length > sector;
        return super.read(bytes, offset, reaches ? (int) (sector - from) : length);
    }
}
