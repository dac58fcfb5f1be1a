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
 * Reconstructs the state of a log without changing any file. The newest segment's name records where the log begins and
 * which segment precedes it. Only the newest segment can end in a torn write, so no other segment is read.
 *
 * @param log the recovered state of the log
 * @param end the offset at which the newest segment is to be truncated; {@code Long.MAX_VALUE} if it contains damage,
 *     which is kept
 */
record Recovery(LogView log, long end) {

    /**
     * Recovers the log in a directory.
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

    /**
     * Follows the links from the newest segment to its predecessors. If a segment is missing, all earlier segments are
     * lost too.
     */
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
     * @param mark the sync marker's content, or NONE if the marker refers to an older segment
     * @param log the log's state without the entries in the newest segment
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
                    return each; // The data from this offset on is a torn write.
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
