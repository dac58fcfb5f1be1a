package dev.huck.log.chronicle;

import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Performs one read of the log as it was when the read began. The read ends early if compaction has deleted the files
 * that it needs.
 */
final class LogReader implements Closeable {
    private final LogView log;
    private @Nullable SegmentReader reader;
    private boolean gone;

    // The number of the current run of entries, and the queue position of the last record read from it.
    private int run;
    private long reached = Place.NONE;

    /** Why the first unreadable entry could not be read. */
    private @Nullable String damage;

    LogReader(LogView log) {
        this.log = log;
    }

    /** Implements {@link dev.huck.raft.api.spi.LogStore#read}. */
    long read(long from, Predicate<LogEntry> sink) throws IOException {
        if (from <= log.base().index() || from > log.last().index()) {
            return 0;
        }
        run = log.runs().find(from);
        long next = from;
        boolean more = true;
        while (more && next <= log.last().index()) {
            LogEntry entry = whole(next);
            if (gone) {
                break;
            }
            if (entry == null || entry.index() > next) {
                throw damaged(next, entry == null ? log.last().index() : entry.index() - 1);
            }
            next++;
            damage = null;
            more = sink.test(entry);
        }
        return next - from;
    }

    private CorruptLogException damaged(long from, long through) {
        String those = through == from ? "entry " + from + " is" : "entries " + from + " to " + through + " are";
        return new CorruptLogException(those + " damaged or lost: " + damage, from, through);
    }

    private void note(String problem) {
        if (damage == null) {
            damage = problem;
        }
    }

    /** Returns the first readable entry at or after an index, or null if there is none or its segment was deleted. */
    private @Nullable LogEntry whole(long from) throws IOException {
        while (run < log.runs().size()) {
            Run current = log.runs().get(run);
            long lastPlace = current.place() + (log.end(run) - current.first());
            SegmentReader segment = reached == Place.NONE ? open(current) : reader;
            if (gone) {
                return null;
            }
            while (segment != null && reached < lastPlace) {
                long expected = Math.max(reached + 1, current.place());
                RecordHeader header = segment.next();
                reached = header == null ? Long.MAX_VALUE : header.place();
                long index = current.first() + (reached - current.place());
                if (reached != expected && index > from) {
                    note(segment.gap());
                }
                if (header != null && reached <= lastPlace && index >= from) {
                    LogEntry entry = entry(segment, current, header, index);
                    if (entry != null) {
                        return entry;
                    }
                }
            }
            run++;
            reached = Place.NONE;
        }
        return null;
    }

    /**
     * Returns a reader positioned at the start of a run of entries, or null if the run is lost or its file is missing.
     */
    private @Nullable SegmentReader open(Run start) throws IOException {
        Segment segment = start.segment();
        if (start.isLost() || segment == null) {
            note(String.valueOf(start.damage()));
            return null;
        }
        SegmentReader current = reader;
        if (current == null || current.segment() != segment) {
            close();
            try {
                current = new SegmentReader(segment);
            } catch (FileNotFoundException e) {
                gone = segment.isDeleted();
                if (!gone && Files.exists(segment.file())) {
                    throw e;
                }
                note(segment.file() + " is missing");
                return null;
            }
            reader = current;
        }
        current.moveTo(start.offset());
        return current;
    }

    /**
     * Reads the entry that begins with this record. Returns null if the record is damaged or belongs to another entry.
     */
    private @Nullable LogEntry entry(SegmentReader segment, Run run, RecordHeader first, long index)
            throws IOException {
        ByteArrayOutputStream parts = new ByteArrayOutputStream(0);
        RecordHeader header = first;
        for (int part = 0; ; part++) {
            if (header == null || !isPart(header, first, part, run.term(), index)) {
                note(segment.gap() + "; expected " + (part == 0 ? "" : "a part of ") + "entry " + index);
                return null;
            }
            Slice payload = segment.payload();
            if (payload == null) {
                note(segment.damage());
                return null;
            }
            if (header.kind() == Kind.ENTRY && part == 0) {
                return new LogEntry(index, run.term(), payload.copy());
            }
            parts.write(payload.bytes(), payload.offset(), payload.length());
            if (header.kind() == Kind.ENTRY) {
                return new LogEntry(index, run.term(), parts.toByteArray());
            }
            header = segment.next();
        }
    }

    private static boolean isPart(RecordHeader header, RecordHeader first, int part, long term, long index) {
        return header.index() == index
                && header.term() == term
                && header.place() == first.place() + part
                && header.part() == part
                && (header.kind() == Kind.ENTRY || header.kind() == Kind.PART);
    }

    @Override
    public void close() throws IOException {
        SegmentReader current = reader;
        reader = null;
        if (current != null) {
            current.close();
        }
    }
}
