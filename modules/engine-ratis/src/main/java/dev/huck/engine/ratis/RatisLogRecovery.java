package dev.huck.engine.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;

/** Checks at startup that Ratis's log continues the state. Ratis itself would start with a gap, and never recover. */
final class RatisLogRecovery {
    private RatisLogRecovery() {}

    /**
     * Deletes a log that ends before the state, as after a power failure with durability {@code low}. Called before
     * Ratis opens the log.
     *
     * @param stateIndex the last entry that the state includes, in Huck's numbering
     * @throws IOException if entries between the state and the log are missing, or the disk failed
     */
    static void alignWithState(RaftStorage storage, RaftProperties properties, long stateIndex) throws IOException {
        List<LogSegmentPath> segments = LogSegmentPath.getLogSegmentPaths(storage);
        if (segments.isEmpty()) {
            return;
        }
        long first = entriesBefore(segments.get(0)) + 1;
        if (first > stateIndex + 1) {
            throw new IOException("the log begins with entry " + first + ", but the state ends with entry " + stateIndex
                    + ": put the missing folder 'state' or 'snapshots' back, or remove this member, empty its"
                    + " directory, and let it join again");
        }
        if (endsBefore(stateIndex, segments.get(segments.size() - 1), storage, properties)) {
            for (LogSegmentPath segment : segments) {
                Files.delete(segment.getPath());
            }
        }
    }

    /** A segment is named {@code log_first-last} or {@code log_inprogress_first}, and Ratis counts from 0. */
    private static long entriesBefore(LogSegmentPath segment) {
        return Long.parseLong(segment.getPath().getFileName().toString().replaceAll("\\D+(\\d+).*", "$1"));
    }

    private static boolean endsBefore(long index, LogSegmentPath last, RaftStorage storage, RaftProperties properties)
            throws IOException {
        long before = entriesBefore(last);
        if (before >= index) {
            return false;
        }
        int entries = LogSegment.readSegmentFile(
                last.getPath().toFile(),
                last.getStartEnd(),
                RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties),
                storage.getLogCorruptionPolicy(),
                null,
                entry -> {});
        return before + entries < index;
    }
}
