package dev.huck.log.segment;

import dev.huck.log.segment.SegmentSyncMarker.MarkerContent;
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
record SegmentLogRecovery(SegmentLogView log, long end) {

    /**
     * Recovers the log in a directory.
     *
     * @throws CorruptLogException if it is uncertain where the log begins or ends
     */
    static SegmentLogRecovery recover(Path directory) throws IOException {
        MarkerContent mark = SegmentSyncMarker.read(directory);
        List<LogSegment> segments = SegmentFilePool.list(directory);
        LogSegment newest = segments.isEmpty() ? null : segments.get(segments.size() - 1);
        if (newest == null && mark.segmentNumber() == 0) {
            return new SegmentLogRecovery(SegmentLogView.EMPTY, 0);
        }
        if (newest == null || newest.number() < mark.segmentNumber()) {
            throw new CorruptLogException(
                    directory + ": segment " + mark.segmentNumber()
                            + " is missing; it was the newest, and its name recorded where the log begins",
                    0);
        }
        LogPosition before = new LogPosition(newest.first() - 1, newest.name().termBefore());
        SegmentLogView log = new SegmentLogView(newest.name().base(), before, followSegmentChain(segments, newest));
        return read(newest, newest.number() == mark.segmentNumber() ? mark : MarkerContent.NONE, log);
    }

    /**
     * Follows the links from the newest segment to its predecessors. If a segment is missing, all earlier segments are
     * lost too.
     */
    private static NavigableMap<Long, LogSegment> followSegmentChain(List<LogSegment> segments, LogSegment newest) {
        Map<Long, LogSegment> byNumber =
                segments.stream().collect(Collectors.toMap(LogSegment::number, Function.identity()));
        NavigableMap<Long, LogSegment> chain = new TreeMap<>();
        LogSegment segment = newest;
        while (segment != null) {
            chain.put(segment.first(), segment);
            boolean isFirst = segment.first() <= newest.name().base().index() + 1;
            segment = isFirst ? null : byNumber.get(segment.name().previousSegment());
        }
        return chain;
    }

    /**
     * Reads the newest segment up to its end.
     *
     * @param mark the sync marker's content, or NONE if the marker refers to an older segment
     * @param log the log's state without the entries in the newest segment
     */
    private static SegmentLogRecovery read(LogSegment newest, MarkerContent mark, SegmentLogView log)
            throws IOException {
        try (SegmentReader reader =
                new SegmentReader(newest, new RandomAccessFile(newest.file().toFile(), "r"), 0)) {
            long synced = mark.offset();
            LogPosition last = log.last();
            long end = 0;
            boolean damaged = false;
            List<SegmentLogRecovery> torn = new ArrayList<>();
            for (SegmentRecordHeader record = reader.next(); record != null; record = reader.next()) {
                if (reader.offset() != end || reader.payload(record) == null) {
                    damaged = true;
                    if (!reader.isUnreadable(end, reader.end())) {
                        torn.add(new SegmentLogRecovery(log.withLast(last), end));
                    }
                }
                synced = Math.max(synced, record.syncedOffset());
                last = new LogPosition(record.index(), record.term());
                end = reader.end();
            }
            for (SegmentLogRecovery each : torn) {
                if (each.end >= synced) {
                    return each; // The data from this offset on is a torn write.
                }
            }
            boolean isShort = end < mark.offset();
            if (isShort || reader.isUnreadable(end, end + SegmentRecordHeader.HEADER_BYTES)) {
                if (!mark.isCurrent()) {
                    throw new CorruptLogException(
                            reader.describeGap()
                                    + "; data that had been synced is missing there, so it is unknown which entry"
                                    + " was the last",
                            last.index() + 1);
                }
                last = isShort ? mark.last() : last;
                damaged = true;
            }
            return new SegmentLogRecovery(log.withLast(last), damaged ? Long.MAX_VALUE : end);
        }
    }
}
