package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.LogPosition;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to the log, segment after segment, and tracks how much is synced. A segment is started only after the
 * previous segment is synced, including a segment recovered from an earlier run.
 */
final class LogWriter implements Closeable {
    /** A segment is started only if this many bytes are free. */
    private static final long MIN_FREE_BYTES = 8 << 20;

    private final Path log;
    private final Path directory;
    private final Disk disk;
    private final SyncedMark mark;
    private final RecordCodec codec;
    private final long segmentBytes;
    private final byte[] header = new byte[RecordCodec.HEADER_BYTES];

    // Volatile because other threads read it to compute the log's size.
    private volatile Segment segment;

    // Null until the disk has enough free space to create the queue.
    private @Nullable QueueWriter queue;
    private @Nullable SegmentFile file;

    // The newest segment that existed when the log was opened; null once that segment is synced.
    private @Nullable Segment found;
    private long place;
    private long durable;

    /** How often the log's bounds have changed. */
    private int changes;

    /**
     * Creates a Chronicle queue if there is enough space, so that failures unrelated to the disk surface while the log
     * is opened.
     *
     * @param log the log's directory
     * @param number the number of the new queue's first segment; no existing queue may begin with it
     * @param found the newest existing segment
     * @param dead the size of the obsolete segments, which can be deleted once the recovered data is synced
     * @param segmentBytes the size at which a segment is full
     */
    LogWriter(Path log, int number, @Nullable Segment found, long dead, SyncedMark mark, Disk disk, long segmentBytes)
            throws IOException {
        this.log = log;
        int key = new SecureRandom().nextInt();
        this.directory = Segment.queue(log, number, key);
        this.codec = new RecordCodec(key);
        this.disk = disk;
        this.mark = mark;
        this.segmentBytes = segmentBytes;
        this.durable = mark.place();
        this.found = found;
        this.segment = new Segment(number, Segment.file(directory, number));
        checkSpace(dead);
        if (hasSpace()) {
            queue = makeQueue();
        }
    }

    private QueueWriter makeQueue() throws IOException {
        try {
            return new QueueWriter(directory, segment.number());
        } catch (RuntimeException | Error e) {
            throw failure(e);
        }
    }

    /**
     * Syncs the newest segment that existed when the log was opened. Each older segment was synced when its successor
     * was started.
     */
    void syncFound() throws IOException {
        Segment newest = found;
        if (newest != null) {
            try (SegmentFile opened = new SegmentFile(newest.file(), disk)) {
                opened.cutOff(newest.bytes());
                opened.sync(true);
                disk.syncDirectory(Segment.queueOf(newest));
            } catch (IOException | RuntimeException | Error e) {
                throw new IOException("syncing " + newest.file() + " failed: " + e.getMessage(), e);
            }
            found = null;
        }
    }

    /** Whether this writer has started its first segment. */
    boolean isBegun() {
        return file != null;
    }

    /**
     * Starts the first segment. The recovered segment must be synced before.
     *
     * @param view the log's current state
     */
    void begin(LogView view) throws IOException {
        if (found != null) {
            throw new IllegalStateException(found.file() + " is not synced");
        }
        if (queue == null) {
            checkSpace(0);
            queue = makeQueue();
        }
        try {
            disk.syncDirectory(log);
            file = beginSegment(view);
        } catch (IOException | RuntimeException | Error e) {
            throw failure(e);
        }
    }

    /** Writes and syncs the current segment's first record. */
    private SegmentFile beginSegment(LogView view) throws IOException {
        place = Place.of(segment.number(), 0);
        changes = view.cuts().changes();
        writeRecord(Kind.SEGMENT, 0, view.last(), Slice.of(view.ends().encode()));
        SegmentFile begun = new SegmentFile(segment.file(), disk);
        boolean synced = false;
        try {
            begun.reserve(segment.bytes(), 0);
            begun.sync(true);
            disk.syncDirectory(directory);
            durable = place - 1;
            mark.reached(durable, view.ends());
            synced = true;
        } finally {
            if (!synced) {
                begun.close();
            }
        }
        return begun;
    }

    Segment segment() {
        return segment;
    }

    /** Whether the current segment contains only its initial bounds record. */
    boolean isFresh() {
        return Place.sequence(place) <= 1;
    }

    /** Whether the current segment has reached its maximum size. */
    boolean isFull() {
        return segment.bytes() >= segmentBytes;
    }

    /**
     * Starts the next segment.
     *
     * @param view the log's current state
     */
    void roll(LogView view) throws IOException {
        sync(view);
        checkSpace(0);
        try {
            file().close();
            int number = segment.number() + 1;
            queue().roll(number);
            segment = new Segment(number, Segment.file(directory, number));
            file = beginSegment(view);
        } catch (IOException | RuntimeException | Error e) {
            throw failure(e);
        }
    }

    /**
     * Appends an entry to the current segment.
     *
     * @return the log's state with the new entry
     */
    LogView append(LogView view, LogPosition entry, byte[] payload) throws IOException {
        long first = place;
        long offset = -1;
        int part = 0;
        int from = 0;
        do {
            int length = Math.min(QueueWriter.MAX_PAYLOAD, payload.length - from);
            Kind kind = from + length < payload.length ? Kind.PART : Kind.ENTRY;
            long at = write(kind, part, entry, new Slice(payload, from, length));
            offset = part == 0 ? at : offset;
            part++;
            from += length;
        } while (from < payload.length);
        return view.withEntry(entry, segment, first, offset);
    }

    /**
     * Writes a record with new bounds of the log.
     *
     * @return the log's state with the new bounds
     */
    LogView moveEnds(LogView view, LogPosition base, LogPosition last) throws IOException {
        Ends ends = view.moved(base, last, place);
        changes = ends.cuts().changes();
        write(Kind.BOUNDS, 0, last, Slice.of(ends.encode()));
        return view.withEnds(ends);
    }

    private long write(Kind kind, int part, LogPosition position, Slice payload) throws IOException {
        try {
            file().reserve(segment.bytes(), RecordCodec.HEADER_BYTES + payload.length());
            return writeRecord(kind, part, position, payload);
        } catch (IOException | RuntimeException | Error e) {
            throw failure(e);
        }
    }

    private long writeRecord(Kind kind, int part, LogPosition position, Slice payload) throws IOException {
        codec.encode(kind, part, place, position, durable, changes, header, payload);
        long offset = queue().write(place, codec, header, payload);
        place++;
        segment.reached(offset + Integer.BYTES + RecordCodec.HEADER_BYTES + payload.length());
        disk.wrote();
        return offset;
    }

    /**
     * Repeats the log's bounds at the end of the segment, so that the bounds survive damage to earlier records. The
     * record is only a backup, so it is not synced.
     */
    void repeatEnds(LogView view) throws IOException {
        if (isBegun() && !isFresh()) {
            write(Kind.SEGMENT, 0, view.last(), Slice.of(view.ends().encode()));
        }
    }

    /**
     * Syncs all written records, so that they survive a power failure.
     *
     * @param view the log's current state
     */
    void sync(LogView view) throws IOException {
        if (durable < place - 1) {
            try {
                file().sync(false);
            } catch (IOException | RuntimeException | Error e) {
                throw new IOException("syncing " + segment.file() + " failed: " + e.getMessage(), e);
            }
            durable = place - 1;
            mark.reached(durable, view.ends());
        }
    }

    /** Notifies Chronicle that segments were deleted. */
    void refresh() {
        if (queue != null) {
            queue.refresh();
        }
    }

    /** Whether the disk has enough free space for a new segment. */
    boolean hasSpace() throws IOException {
        return disk.usableSpace(log) >= MIN_FREE_BYTES;
    }

    private void checkSpace(long more) throws IOException {
        long free = disk.usableSpace(log);
        if (free < MIN_FREE_BYTES - more) {
            throw new IOException("disk full: " + log + " has " + free + " bytes free, and a new segment needs "
                    + MIN_FREE_BYTES + ": free some space");
        }
    }

    /**
     * Converts any Chronicle failure to an IOException. On a full disk, accessing the memory map throws an
     * InternalError.
     */
    private IOException failure(Throwable e) {
        boolean full = e instanceof InternalError
                || String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("no space left");
        return new IOException((full ? "disk full: " : "") + "writing " + directory + " failed: " + e.getMessage(), e);
    }

    @Override
    public void close() throws IOException {
        try {
            if (queue != null) {
                queue.close();
            }
        } catch (RuntimeException | Error e) {
            throw new IOException("closing " + directory + " failed: " + e.getMessage(), e);
        } finally {
            if (file != null) {
                file.close();
            }
        }
    }

    private QueueWriter queue() {
        return Objects.requireNonNull(queue);
    }

    private SegmentFile file() {
        return Objects.requireNonNull(file);
    }
}
