package dev.huck.log.segment;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Performs one read of the log as it was when the read began. */
final class SegmentLogReader implements Closeable {
    private final SegmentLogView log;

    private @Nullable LogSegment openSegment;
    private @Nullable SegmentReader reader;

    /** Why the first unreadable entry could not be read. */
    private @Nullable String damage;

    /** The segment was removed from the log after the read began, and its file may have been reused. */
    private static final class SegmentRetiredException extends IOException {
        private static final long serialVersionUID = 1;
    }

    SegmentLogReader(SegmentLogView log) {
        this.log = log;
    }

    /**
     * Implements {@link dev.huck.raft.api.spi.LogStore#read}. The read ends early if its entries were removed
     * meanwhile.
     */
    long read(long from, Predicate<LogEntry> sink) throws IOException {
        long next = from;
        boolean more = from > log.base().index();
        try {
            while (more && next <= log.last().index()) {
                LogEntry entry = readEntry(next);
                next++;
                more = sink.test(entry);
            }
        } catch (SegmentRetiredException e) {
            // The remaining entries were truncated or compacted, so the read ends early.
        }
        return next - from;
    }

    /**
     * Returns the index and term of an entry, even if its payload is damaged.
     *
     * @throws CorruptLogException if the entry's term is lost
     */
    LogPosition position(long index) throws IOException {
        SegmentRecordHeader found = findHeader(index);
        if (found == null || found.index() != index) {
            throw new CorruptLogException(
                    "entry " + index + " and its term are lost, so the log can't begin or end with it: " + damage,
                    index);
        }
        return new LogPosition(index, found.term());
    }

    /**
     * @throws CorruptLogException if the entry is damaged; the exception covers all consecutive damaged entries
     */
    private LogEntry readEntry(long index) throws IOException {
        damage = null;
        long next = index;
        for (SegmentRecordHeader found = findHeader(next); found != null; found = findHeader(next)) {
            SegmentReader segment = Objects.requireNonNull(reader);
            byte[] payload = segment.payload(found);
            if (payload != null && found.index() == index) {
                return new LogEntry(index, found.term(), payload);
            }
            if (payload != null) {
                throw damaged(index, found.index() - 1);
            }
            recordDamage(Objects.requireNonNull(openSegment), segment.describeDamage(found));
            next = found.index() + 1;
        }
        throw damaged(index, log.last().index());
    }

    private CorruptLogException damaged(long from, long through) {
        String those = through == from ? "entry " + from + " is" : "entries " + from + " to " + through + " are";
        return new CorruptLogException(those + " damaged or lost: " + damage, from, through);
    }

    /** Returns the first intact record header at or after an index, or null if there is none. */
    private @Nullable SegmentRecordHeader findHeader(long from) throws IOException {
        for (LogSegment segment : log.segmentsFrom(from)) {
            if (segment != openSegment && !open(segment, from)) {
                continue;
            }
            SegmentReader current = Objects.requireNonNull(reader);
            SegmentRecordHeader found = current.next();
            while (found != null && found.index() < from) {
                found = current.next();
            }
            if (found == null || found.index() > from) {
                recordDamage(segment, current.describeGap());
            }
            if (found != null && found.index() <= log.lastIndexIn(segment)) {
                return found;
            }
        }
        return null;
    }

    private boolean open(LogSegment segment, long from) throws IOException {
        close();
        try {
            RandomAccessFile file = new RandomAccessFile(segment.file().toFile(), "r");
            reader = new SegmentReader(segment, file, segment.offsetBefore(from));
            openSegment = segment;
            return true;
        } catch (FileNotFoundException e) {
            recordDamage(segment, segment + " can't be opened: " + e.getMessage());
            if (!Files.notExists(segment.file())) {
                // The file exists, so this is not damage: there are too many open files, or a permission is missing.
                throw e;
            }
            return false;
        }
    }

    /** Remembers the first damage found, unless the segment was retired, which explains the missing data. */
    private void recordDamage(LogSegment segment, String problem) throws SegmentRetiredException {
        if (segment.isRetired()) {
            throw new SegmentRetiredException();
        }
        damage = damage == null ? problem : damage;
    }

    @Override
    public void close() throws IOException {
        openSegment = null;
        if (reader != null) {
            reader.close();
        }
    }
}
