package dev.huck.log.segment;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** A segment's file, open for writing. An interrupt affects none of its operations. */
final class SegmentFile implements Closeable {
    private final Path path;
    private final boolean syncsEachWrite;
    private final RandomAccessFile file;

    /** Null if writes go through the page cache. */
    private final @Nullable DirectFileWriter direct;

    private long filePointer;

    /**
     * Opens or creates a file.
     *
     * @param prefersDirectWrites whether to bypass the page cache where that is possible
     */
    SegmentFile(Path path, boolean syncsEachWrite, boolean prefersDirectWrites) throws IOException {
        this.path = path;
        this.syncsEachWrite = syncsEachWrite;
        this.file = new RandomAccessFile(path.toFile(), syncsEachWrite ? "rwd" : "rw");
        this.direct = prefersDirectWrites ? DirectFileWriter.tryOpen(path, syncsEachWrite) : null;
    }

    Path path() {
        return path;
    }

    /** Whether each write is on disk when it returns. */
    boolean syncsEachWrite() {
        return syncsEachWrite;
    }

    /** Returns the last offset up to the given one at which a write may begin or end. */
    long alignDown(long offset) {
        return direct == null ? offset : offset & -DirectFileWriter.BLOCK_BYTES;
    }

    /** Returns the first offset from the given one on at which a write may begin or end. */
    long alignUp(long offset) {
        return direct == null ? offset : alignDown(offset + DirectFileWriter.BLOCK_BYTES - 1);
    }

    long length() throws IOException {
        return file.length();
    }

    /** Writes bytes, which must begin and end at aligned offsets. */
    void write(long offset, byte[] bytes, int length) throws IOException {
        if (direct != null) {
            direct.write(offset, bytes, length);
            return;
        }
        if (filePointer != offset) {
            file.seek(offset);
        }
        file.write(bytes, 0, length);
        filePointer = offset + length;
    }

    void truncate(long length) throws IOException {
        file.setLength(length);
        filePointer = Math.min(filePointer, length);
    }

    void sync() throws IOException {
        file.getFD().sync();
    }

    @Override
    public void close() throws IOException {
        try (file) {
            if (direct != null) {
                direct.close();
            }
        }
    }
}
