package dev.huck.log.lmdb.page;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads LMDB's data file as a sequence of pages. The file is not memory-mapped, because a disk error would then crash
 * the process.
 */
final class LmdbPageFile implements Closeable {
    private static final int READ_AHEAD_BYTES = 64 << 10;
    private static final int MAX_READ_ATTEMPTS = 4;
    private static final long RETRY_DELAY_NANOS = 100_000_000;

    private final Path path;
    private final RandomAccessFile file;
    private final long length;

    // A read-ahead buffer. Sequential reads fill it completely to save system calls; random reads load only the
    // requested page.
    private final byte[] buffer = new byte[READ_AHEAD_BYTES];
    private long bufferOffset;
    private int bufferLength;
    private long readTo;

    /** Whether a sector stayed unreadable after retries. */
    private boolean hasBadSector;

    // The real page size is stored in page 0, which can be read without knowing it.
    private int pageBytes = 1;

    LmdbPageFile(Path path) throws IOException {
        this(path, new RandomAccessFile(path.toFile(), "r"));
    }

    LmdbPageFile(Path path, RandomAccessFile file) throws IOException {
        this.path = path;
        this.file = file;
        this.length = file.length();
    }

    long bytes() {
        return length;
    }

    void setPageBytes(int pageBytes) {
        this.pageBytes = pageBytes;
    }

    /** Reads a page, or as much of its beginning as fits into the array. */
    void read(long page, byte[] into) throws IOException, DamagedPageException {
        long from = page * pageBytes;
        checkInside(page, from + into.length);
        if (from < bufferOffset || from + into.length > bufferOffset + bufferLength) {
            fill(from, into.length);
        }
        System.arraycopy(buffer, (int) (from - bufferOffset), into, 0, into.length);
        readTo = (page + 1) * pageBytes;
    }

    /** Reads a record's value, whether it is stored inline or on overflow pages. */
    byte[] value(LmdbPage leaf, int node) throws IOException, DamagedPageException {
        int bytes = (int) leaf.dataBytes(node); // The length of an overflow value is checked below.
        if ((leaf.flags(node) & LmdbPage.IS_OVERFLOW) == 0) {
            return Arrays.copyOfRange(leaf.bytes, leaf.keyEnd(node), leaf.keyEnd(node) + bytes);
        }
        long first = leaf.firstOverflowPage(node);
        LmdbPage header = new LmdbPage(LmdbPage.HEADER_BYTES);
        read(first, header.bytes);
        header.checkOverflowPage(first, leaf.dataBytes(node), pageBytes);
        long from = first * pageBytes + LmdbPage.HEADER_BYTES;
        checkInside(first, from + bytes);
        byte[] value = new byte[bytes];
        readFully(from, value, bytes);
        return value;
    }

    /** Reads pages only to check that they are readable. */
    void checkReadable(long page, long count) throws IOException, DamagedPageException {
        long from = page * pageBytes;
        long end = from + count * pageBytes;
        checkInside(page, end);
        while (from < end) {
            if (from < bufferOffset || from >= bufferOffset + bufferLength) {
                fill(from, (int) Math.min(READ_AHEAD_BYTES, end - from));
            }
            from = bufferOffset + bufferLength;
        }
        readTo = end;
    }

    private void checkInside(long page, long end) throws DamagedPageException {
        if (page < 0 || page > length / pageBytes || end > length) {
            throw new DamagedPageException(page, "goes beyond the end of the file");
        }
    }

    private void fill(long from, int wanted) throws IOException, DamagedPageException {
        int count = from == readTo ? (int) Math.min(READ_AHEAD_BYTES, length - from) : wanted;
        bufferLength = 0;
        try {
            readFully(from, buffer, count);
        } catch (DamagedPageException e) {
            // The bad sector may be in the read-ahead part, so read only the requested bytes.
            count = wanted;
            readFully(from, buffer, count);
        }
        bufferOffset = from;
        bufferLength = count;
    }

    /** A sector that stays unreadable after retries counts as damage. */
    private void readFully(long from, byte[] into, int count) throws IOException, DamagedPageException {
        for (int attempt = 1; ; attempt++) {
            try {
                file.seek(from);
                file.readFully(into, 0, count);
                return;
            } catch (EOFException e) {
                throw new IOException(path + " shrank while it was being read", e);
            } catch (IOException e) {
                // After one bad sector, further read errors are unlikely to be transient, so they are not retried.
                if (attempt == MAX_READ_ATTEMPTS || hasBadSector) {
                    hasBadSector = true;
                    throw new DamagedPageException(from / pageBytes, "can't be read: " + e.getMessage());
                }
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
