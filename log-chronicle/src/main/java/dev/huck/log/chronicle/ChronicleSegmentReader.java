package dev.huck.log.chronicle;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records of a segment's file without Chronicle, because Chronicle's tailer waits forever at a hole and maps
 * a gigabyte when a length is damaged.
 *
 * <p>Chronicle's own data (a length prefix before each record, and occasional index pages) is skipped and not trusted.
 * Records are recognised by their intact headers. If no header directly follows the previous record, the reader
 * searches for the next header.
 */
final class ChronicleSegmentReader implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(ChronicleSegmentReader.class);

    /** The size of Chronicle's length prefix before each record. Records begin at multiples of this size. */
    private static final int LENGTH_PREFIX_BYTES = Integer.BYTES;

    private static final int SECTOR_BYTES = 4096;
    private static final int MAX_READ_ATTEMPTS = 4;
    private static final long RETRY_DELAY_NANOS = 100_000_000;
    private static final int MIN_WINDOW_BYTES = 64 << 10;
    private static final byte[] EMPTY = new byte[0];

    private final ChronicleSegment segment;
    private final RandomAccessFile file;
    private final ChronicleRecordCodec codec;

    // A buffer with the part of the file that was read last.
    private byte[] window = EMPTY;
    private long windowStart;
    private int windowLength;

    private long lastUnreadableOffset = -1;

    private long next;
    private long offset;

    // The offset at which the search for the current record began. The record starts there unless a Chronicle index
    // page or damage lies in between.
    private long expected;
    private @Nullable ChronicleRecordHeader header;

    ChronicleSegmentReader(ChronicleSegment segment) throws IOException {
        this.segment = segment;
        this.codec = new ChronicleRecordCodec(segment.key());
        this.file = segment.borrow();
    }

    ChronicleSegment segment() {
        return segment;
    }

    /** Positions the reader so that it continues with the first record at or after an offset. */
    void seek(long newOffset) {
        next = newOffset;
    }

    /** Searches for the next intact header and returns it, or null if there is none. */
    @Nullable
    ChronicleRecordHeader next() throws IOException {
        expected = next;
        for (long at = next;
                load(at + LENGTH_PREFIX_BYTES, ChronicleRecordCodec.HEADER_BYTES);
                at += LENGTH_PREFIX_BYTES) {
            ChronicleRecordHeader found = mayBeHeader(at(at + LENGTH_PREFIX_BYTES))
                    ? codec.decode(window, at(at + LENGTH_PREFIX_BYTES), at)
                    : null;
            if (found != null && ChronicleQueuePosition.segment(found.queuePosition()) == segment.number()) {
                offset = at;
                next = align(end(found));
                header = found;
                return found;
            }
        }
        header = null;
        return null;
    }

    /** Checks the format byte and the segment number, which avoids most checksum computations during a search. */
    private boolean mayBeHeader(int at) {
        return window[at + 4] != 0
                && window[at + 11] == (byte) segment.number()
                && window[at + 10] == (byte) (segment.number() >> 8);
    }

    /** The offset of the last record read. */
    long offset() {
        return offset;
    }

    /** Returns the offset at which the current record ends, or at which the failed search for a record began. */
    long end() {
        return header == null ? expected : end(header);
    }

    private long end(ChronicleRecordHeader record) {
        return offset + LENGTH_PREFIX_BYTES + ChronicleRecordCodec.HEADER_BYTES + record.length();
    }

    /** Describes, for an error message, the offset at which a record was expected but not found. */
    String describeGap() {
        return segment.file() + ", offset " + expected + ": no intact record found";
    }

    /** Returns the current record's payload, which is valid until the next call, or null if the payload is damaged. */
    @Nullable
    ByteSlice payload() throws IOException {
        ChronicleRecordHeader current = current();
        long start = offset + LENGTH_PREFIX_BYTES + ChronicleRecordCodec.HEADER_BYTES;
        if (!load(start, current.length())) {
            return null;
        }
        ByteSlice payload = new ByteSlice(window, at(start), current.length());
        return codec.matches(current, payload) ? payload : null;
    }

    /** Describes the current record's damaged payload for an error message. */
    String describeDamage() {
        return segment.file() + ", offset " + offset + ": " + current().describe()
                + ": payload checksum mismatch, expected "
                + String.format(Locale.ROOT, "%08x", current().payloadChecksum());
    }

    private ChronicleRecordHeader current() {
        ChronicleRecordHeader current = header;
        if (current == null) {
            throw new IllegalStateException("there is no record");
        }
        return current;
    }

    private static long align(long position) {
        return (position + LENGTH_PREFIX_BYTES - 1) & -LENGTH_PREFIX_BYTES;
    }

    private int at(long position) {
        return (int) (position - windowStart);
    }

    /** Loads a range of the file into the window. Returns false if the file is too short. */
    private boolean load(long position, int count) throws IOException {
        if (position >= windowStart && position + count <= windowStart + windowLength) {
            return true;
        }
        if (position + count > file.length()) {
            return false;
        }
        if (window.length < count || window.length == 0) {
            window = new byte[Math.max(count, MIN_WINDOW_BYTES)];
        }
        file.seek(position);
        windowStart = position;
        windowLength = 0;
        while (windowLength < window.length) {
            int read = read(window.length - windowLength);
            if (read < 0) {
                break;
            }
            windowLength += read;
        }
        if (windowLength < count) {
            Arrays.fill(window, (byte) 0);
            return false;
        }
        return true;
    }

    /**
     * Reads more data into the window. A sector that stays unreadable after retries is read as zeros, which never form
     * a record.
     */
    private int read(int maxBytes) throws IOException {
        long position = windowStart + windowLength;
        // Retries read a single sector, because the sectors around a bad sector may be intact.
        int sector = (int) Math.min(maxBytes, SECTOR_BYTES - position % SECTOR_BYTES);
        for (int attempt = 1; ; attempt++) {
            try {
                file.seek(position);
                return file.read(window, windowLength, attempt == 1 ? maxBytes : sector);
            } catch (IOException e) {
                // After one bad sector, further read errors are unlikely to be transient, so they get fewer retries.
                boolean isFirst = lastUnreadableOffset < 0;
                if (attempt == MAX_READ_ATTEMPTS || (attempt > 1 && !isFirst)) {
                    if (isFirst) {
                        LOG.warn("{} can't be read from offset {}: {}", segment.file(), position, e.toString());
                    }
                    lastUnreadableOffset = position;
                    Arrays.fill(window, windowLength, windowLength + sector, (byte) 0);
                    file.seek(position + sector);
                    return sector;
                }
                if (isFirst) {
                    LockSupport.parkNanos(RETRY_DELAY_NANOS);
                }
            }
        }
    }

    /** Returns the offset of the last sector that the disk could not read, or -1 if there was none. */
    long lastUnreadableOffset() {
        return lastUnreadableOffset;
    }

    @Override
    public void close() throws IOException {
        segment.release(file);
    }
}
