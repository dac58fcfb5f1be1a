package dev.huck.log.segment;

import dev.huck.log.segment.SyncedMark.Word;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds out what a log contains, without changing it. The newest segment's name records where the log begins and what
 * comes before that segment. Only the newest segment can have been written to when the process died or the power
 * failed, so only it is read.
 *
 * @param log the log
 * @param end of the valid data in the newest segment; the file's length if some of it is damaged
 */
record Recovery(LogView log, long end) {

    /**
     * Examines a log.
     *
     * @throws CorruptLogException if it is uncertain where the log begins or ends
     */
    static Recovery of(Path directory) throws IOException {
        Word mark = SyncedMark.read(directory);
        List<Segment> segments = SegmentFiles.list(directory);
        Segment newest = segments.isEmpty() ? null : segments.get(segments.size() - 1);
        if (newest == null && mark.number() == 0) {
            return new Recovery(LogView.EMPTY, 0);
        }
        if (newest == null || newest.number() < mark.number()) {
            throw new CorruptLogException(
                    directory + ": segment " + mark.number()
                            + " is missing; it was the newest, and its name recorded where the log begins",
                    0);
        }
        LogPosition before = new LogPosition(newest.first() - 1, newest.name().termBefore());
        LogView log = new LogView(newest.name().base(), before, chain(segments, newest));
        return read(newest, newest.number() == mark.number() ? mark : Word.NONE, log);
    }

    /** The segments of the log. If one is missing, everything before it is lost too. */
    private static NavigableMap<Long, Segment> chain(List<Segment> segments, Segment newest) {
        Map<Long, Segment> byNumber = segments.stream().collect(Collectors.toMap(Segment::number, Function.identity()));
        NavigableMap<Long, Segment> chain = new TreeMap<>();
        Segment segment = newest;
        while (segment != null) {
            chain.put(segment.first(), segment);
            boolean isFirst = segment.first() <= newest.name().base().index() + 1;
            segment = isFirst ? null : byNumber.get(segment.name().before());
        }
        return chain;
    }

    /**
     * Reads the newest segment up to its end.
     *
     * @param mark NONE if it refers to an older one
     * @param log without the entries in this segment
     */
    private static Recovery read(Segment newest, Word mark, LogView log) throws IOException {
        try (SegmentReader reader =
                new SegmentReader(newest, new RandomAccessFile(newest.file().toFile(), "r"), 0)) {
            long synced = mark.offset();
            LogPosition last = log.last();
            long end = 0;
            boolean damaged = false;
            List<Recovery> torn = new ArrayList<>();
            for (Record record = reader.next(); record != null; record = reader.next()) {
                if (reader.offset() != end || reader.payload(record) == null) {
                    damaged = true;
                    if (!reader.isUnreadable(end, reader.end())) {
                        torn.add(new Recovery(log.withLast(last), end));
                    }
                }
                synced = Math.max(synced, record.synced());
                last = new LogPosition(record.index(), record.term());
                end = reader.end();
            }
            for (Recovery each : torn) {
                if (each.end >= synced) {
                    return each; // What follows was being written, and is not in order.
                }
            }
            boolean isShort = end < mark.offset();
            if (isShort || reader.isUnreadable(end, end + Record.HEAD_BYTES)) {
                if (!mark.isCurrent()) {
                    throw new CorruptLogException(
                            reader.gap()
                                    + "; data that had been synced is missing there, so it is unknown which entry"
                                    + " was the last",
                            last.index() + 1);
                }
                last = isShort ? mark.last() : last;
                damaged = true;
            }
            return new Recovery(log.withLast(last), damaged ? Long.MAX_VALUE : end);
        }
    }
}
