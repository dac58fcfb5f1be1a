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
final class ChronicleLogReader implements Closeable {
    private final ChronicleLogView log;
    private @Nullable ChronicleSegmentReader reader;
    private boolean segmentDeleted;

    // The number of the current run of entries, and the queue position of the last record read from it.
    private int run;
    private long reached = ChronicleQueuePosition.NONE;

    /** Why the first unreadable entry could not be read. */
    private @Nullable String damage;

    ChronicleLogReader(ChronicleLogView log) {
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
            LogEntry entry = nextIntactEntry(next);
            if (segmentDeleted) {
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

    private void recordDamage(String problem) {
        if (damage == null) {
            damage = problem;
        }
    }

    /** Returns the first readable entry at or after an index, or null if there is none or its segment was deleted. */
    private @Nullable LogEntry nextIntactEntry(long from) throws IOException {
        while (run < log.runs().size()) {
            SameTermEntryRun current = log.runs().get(run);
            long lastPlace = current.queuePosition() + (log.lastIndexOfRun(run) - current.firstIndex());
            ChronicleSegmentReader segment = reached == ChronicleQueuePosition.NONE ? open(current) : reader;
            if (segmentDeleted) {
                return null;
            }
            while (segment != null && reached < lastPlace) {
                long expected = Math.max(reached + 1, current.queuePosition());
                ChronicleRecordHeader header = segment.next();
                reached = header == null ? Long.MAX_VALUE : header.queuePosition();
                long index = current.firstIndex() + (reached - current.queuePosition());
                if (reached != expected && index > from) {
                    recordDamage(segment.describeGap());
                }
                if (header != null && reached <= lastPlace && index >= from) {
                    LogEntry entry = readEntry(segment, current, header, index);
                    if (entry != null) {
                        return entry;
                    }
                }
            }
            run++;
            reached = ChronicleQueuePosition.NONE;
        }
        return null;
    }

    /**
     * Returns a reader positioned at the start of a run of entries, or null if the run is lost or its file is missing.
     */
    private @Nullable ChronicleSegmentReader open(SameTermEntryRun start) throws IOException {
        ChronicleSegment segment = start.segment();
        if (start.isLost() || segment == null) {
            recordDamage(String.valueOf(start.damage()));
            return null;
        }
        ChronicleSegmentReader current = reader;
        if (current == null || current.segment() != segment) {
            close();
            try {
                current = new ChronicleSegmentReader(segment);
            } catch (FileNotFoundException e) {
                segmentDeleted = segment.isDeleted();
                if (!segmentDeleted && Files.exists(segment.file())) {
                    throw e;
                }
                recordDamage(segment.file() + " is missing");
                return null;
            }
            reader = current;
        }
        current.seek(start.offset());
        return current;
    }

    /**
     * Reads the entry that begins with this record. Returns null if the record is damaged or belongs to another entry.
     */
    private @Nullable LogEntry readEntry(
            ChronicleSegmentReader segment, SameTermEntryRun run, ChronicleRecordHeader first, long index)
            throws IOException {
        ByteArrayOutputStream parts = new ByteArrayOutputStream(0);
        ChronicleRecordHeader header = first;
        for (int part = 0; ; part++) {
            if (header == null || !isPart(header, first, part, run.term(), index)) {
                recordDamage(
                        segment.describeGap() + "; expected " + (part == 0 ? "" : "a part of ") + "entry " + index);
                return null;
            }
            ByteSlice payload = segment.payload();
            if (payload == null) {
                recordDamage(segment.describeDamage());
                return null;
            }
            if (header.type() == ChronicleRecordType.ENTRY && part == 0) {
                return new LogEntry(index, run.term(), payload.copy());
            }
            parts.write(payload.bytes(), payload.offset(), payload.length());
            if (header.type() == ChronicleRecordType.ENTRY) {
                return new LogEntry(index, run.term(), parts.toByteArray());
            }
            header = segment.next();
        }
    }

    private static boolean isPart(
            ChronicleRecordHeader header, ChronicleRecordHeader first, int part, long term, long index) {
        return header.index() == index
                && header.term() == term
                && header.queuePosition() == first.queuePosition() + part
                && header.part() == part
                && (header.type() == ChronicleRecordType.ENTRY || header.type() == ChronicleRecordType.PART);
    }

    @Override
    public void close() throws IOException {
        ChronicleSegmentReader current = reader;
        reader = null;
        if (current != null) {
            current.close();
        }
    }
}
