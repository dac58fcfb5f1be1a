package dev.huck.log.segment;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the records of a segment. If no intact record directly follows the previous record, the reader searches for the
 * next one.
 */
final class SegmentReader implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentReader.class);
    private static final int SECTOR_BYTES = 4096;
    private static final int MAX_READ_ATTEMPTS = 3;
    private static final int WINDOW_BYTES = 64 << 10;
    private static final int MAX_READ_BYTES = 1 << 20;

    private final LogSegment segment;
    private final RandomAccessFile file;

    // A buffer with the part of the file that was read last.
    private byte[] window = new byte[WINDOW_BYTES];
    private long windowStart;
    private int windowLength;

    /** Sectors that the disk could not read. */
    private final Set<Long> unreadableSectors = new HashSet<>();

    private long expected;
    private long offset;
    private long next;

    /**
     * Creates a reader that takes ownership of the segment's open file.
     *
     * @param from the offset at which the search for the first record starts
     */
    SegmentReader(LogSegment segment, RandomAccessFile file, long from) {
        this.segment = segment;
        this.file = file;
        this.next = from;
    }

    /** Returns the next intact record header, or null if there is none. */
    @Nullable
    SegmentRecordHeader next() throws IOException {
        expected = next;
        int key = segment.name().key();
        for (long at = next; load(at, SegmentRecordHeader.HEADER_BYTES); at += SegmentRecordHeader.ALIGNMENT) {
            SegmentRecordHeader found = SegmentRecordHeader.decode(key, at, window, (int) (at - windowStart));
            if (found != null) {
                offset = at;
                next = at + found.bytes();
                segment.indexRecord(found.index(), at);
                return found;
            }
        }
        return null;
    }

    /** Returns the payload of the record read last, or null if the payload is damaged. */
    byte @Nullable [] payload(SegmentRecordHeader last) throws IOException {
        long start = offset + SegmentRecordHeader.HEADER_BYTES;
        if (!load(start, last.length())) {
            return null;
        }
        int at = (int) (start - windowStart);
        if (SegmentRecordHeader.checksum(window, at, last.length()) != last.checksum()) {
            return null;
        }
        if (at == 0 && window.length == last.length()) {
            byte[] payload = window; // A large payload takes over the window's array, which avoids a copy.
            window = new byte[WINDOW_BYTES];
            windowLength = 0;
            return payload;
        }
        return Arrays.copyOfRange(window, at, at + last.length());
    }

    /** The offset of the last record read. */
    long offset() {
        return offset;
    }

    /** Returns the offset at which the next record should begin. */
    long end() {
        return next;
    }

    /** Describes, for an error message, the offset at which a record was expected but not found. */
    String describeGap() {
        return segment + ", offset " + expected + ": no intact record found";
    }

    /** Describes a damaged payload for an error message. */
    String describeDamage(SegmentRecordHeader last) {
        return segment + ", offset " + offset + ": payload checksum mismatch, expected "
                + HexFormat.of().toHexDigits(last.checksum());
    }

    /** Whether the disk failed to read a sector between two offsets. */
    boolean isUnreadable(long from, long to) {
        return LongStream.rangeClosed(from / SECTOR_BYTES, to / SECTOR_BYTES).anyMatch(unreadableSectors::contains);
    }

    /** Loads a range of the file into the window. Returns false if the file is too short. */
    private boolean load(long position, int count) throws IOException {
        if (position >= windowStart && position + count <= windowStart + windowLength) {
            return true;
        }
        if (position + count > file.length()) {
            return false;
        }
        if (window.length < count) {
            window = new byte[count];
        }
        windowStart = position;
        windowLength = 0;
        while (windowLength < window.length) {
            int read = read(position + windowLength, window.length - windowLength);
            if (read < 0) {
                break;
            }
            windowLength += read;
        }
        return windowLength >= count;
    }

    /** Reads more data into the window. A sector that stays unreadable after retries is treated as zeros. */
    private int read(long position, int maxBytes) throws IOException {
        int sector = (int) Math.min(maxBytes, SECTOR_BYTES - position % SECTOR_BYTES);
        for (int attempt = 1; ; attempt++) {
            try {
                file.seek(position);
                // Reads are limited because the JDK allocates an off-heap buffer as large as each read.
                return file.read(window, windowLength, attempt == 1 ? Math.min(maxBytes, MAX_READ_BYTES) : sector);
            } catch (IOException e) {
                if (attempt == MAX_READ_ATTEMPTS) {
                    if (unreadableSectors.isEmpty()) {
                        LOG.warn("{} can't be read from offset {}: {}", segment, position, e.toString());
                    }
                    unreadableSectors.add(position / SECTOR_BYTES);
                    Arrays.fill(window, windowLength, windowLength + sector, (byte) 0);
                    return sector;
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
