package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;

/**
 * Writes records at the end of a segment, all records of a change together. The file is filled with zeros in advance,
 * so that a write changes only the records' own blocks, and a sync writes nothing else.
 */
final class SegmentWriter implements Closeable {
    /** The most bytes written at once. */
    static final int MOST_AT_ONCE = 1 << 20;

    private static final byte[] ZEROS = new byte[MOST_AT_ONCE];
    private static final byte[] PADDING = new byte[Record.ALIGNMENT];

    private final Segment segment;
    private final Disk disk;
    private final boolean syncsEachWrite;

    /** How much of a new file is filled at a time. */
    private final int step;

    private final RandomAccessFile file;
    private final ByteBuffer buffer;

    /** End of the written data; the file pointer is here. */
    private long written;

    /**
     * Everything up to here is on disk. This is always between two records, because a record that was being written
     * would otherwise look damaged.
     */
    private long synced;

    /** The file has been written up to here, by this use or an earlier one. */
    private long filled;

    SegmentWriter(Segment segment, SegmentFiles files, boolean syncsEachWrite) throws IOException {
        this.segment = segment;
        this.disk = files.disk;
        this.step = Math.min(files.segmentBytes, ZEROS.length);
        this.buffer = ByteBuffer.allocate(step);
        this.syncsEachWrite = syncsEachWrite;
        this.file = new RandomAccessFile(segment.file().toFile(), syncsEachWrite ? "rwd" : "rw");
        if (file.length() > files.segmentBytes) {
            // It held a large entry, and would keep that length forever.
            disk.truncate(segment.file(), file, files.segmentBytes);
        }
        this.filled = file.length();
    }

    Segment segment() {
        return segment;
    }

    /** End of the last record, written or still buffered. */
    long end() {
        return written + buffer.position();
    }

    /** Whether a new file has grown beyond its initial part. */
    boolean isGrowing() {
        return end() > step / 2;
    }

    /** Whether a record fits into the filled part. */
    boolean hasRoom(long bytes) {
        return end() + bytes <= filled;
    }

    /** Fills more of the file if a record needs it. Large records do without. */
    void makeRoom(long bytes) throws IOException {
        if (!hasRoom(bytes) && bytes <= step) {
            flush();
            file.seek(filled);
            disk.write(segment.file(), file, ZEROS, step, syncsEachWrite);
            filled += step;
            file.seek(written);
        }
    }

    /** Buffers an entry; {@link #flush} writes it at the latest. */
    void put(LogEntry entry) throws IOException {
        byte[] payload = entry.payload();
        int checksum = Record.checksum(payload, 0, payload.length);
        Record record = new Record(entry.index(), entry.term(), (int) synced, payload.length, checksum);
        long end = end() + record.bytes();
        segment.passed(entry.index(), end());
        put(record.encode(segment.name().key(), end()), Record.HEAD_BYTES);
        put(payload, payload.length);
        put(PADDING, (int) (end - end()));
    }

    private void put(byte[] bytes, int length) throws IOException {
        for (int from = 0; from < length; ) {
            if (!buffer.hasRemaining()) {
                write();
            }
            int piece = Math.min(length - from, buffer.remaining());
            buffer.put(bytes, from, piece);
            from += piece;
        }
    }

    void flush() throws IOException {
        write();
        if (syncsEachWrite) {
            synced = written;
        }
    }

    private void write() throws IOException {
        if (buffer.position() > 0) {
            disk.write(segment.file(), file, buffer.array(), buffer.position(), syncsEachWrite);
            written += buffer.position();
            filled = Math.max(filled, written);
            buffer.clear();
        }
    }

    /** Syncs everything that was written. */
    void sync() throws IOException {
        if (synced < written) {
            disk.sync(segment.file(), file);
            synced = written;
        }
    }

    long synced() {
        return synced;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
