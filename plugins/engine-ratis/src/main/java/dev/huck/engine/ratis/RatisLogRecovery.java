package dev.huck.engine.ratis;

import dev.huck.raft.api.spi.LogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.server.storage.RaftStorage;

/** Checks at startup that Ratis's log continues the state. Ratis itself would start with a gap, and never recover. */
final class RatisLogRecovery {
    private RatisLogRecovery() {}

    /**
     * Deletes a log that ends before the state, as after a power failure of an earlier release at durability {@code low}. Called before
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

    /**
     * Refuses an unreadable or lost configuration that had no copy, unless the log holds a configuration. Ratis would fall back
     * to the members of its first start, so the founder of a cluster would elect itself alone.
     *
     * @param mustExist whether Ratis is known to have written the configuration's file
     */
    static void requireMembers(RaftStorage storage, RaftProperties properties, boolean mustExist) throws IOException {
        Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(RatisMetadataFiles.CONFIGURATION);
        boolean isMissing = mustExist && Files.notExists(file);
        if (!isMissing && !RatisMetadataFiles.isDamaged(file)) {
            return;
        }
        AtomicBoolean isLogged = new AtomicBoolean();
        for (LogSegmentPath segment : LogSegmentPath.getLogSegmentPaths(storage)) {
            read(segment, storage, properties, entry -> isLogged.compareAndSet(false, entry.hasConfigurationEntry()));
        }
        if (!isLogged.get()) {
            String problem = isMissing ? "missing" : "damaged";
            throw new IOException(file + " is " + problem + ", and the log does not name the members: remove this"
                    + " member, empty its directory, and let it join again");
        }
    }

    /**
     * Passes on the entries that the log holds after the state, whether or not they are committed. This reads the files, because
     * Ratis's open log would keep all those entries in the heap.
     */
    static void readAfter(RaftStorage storage, RaftProperties properties, long stateIndex, Consumer<LogEntry> receiver)
            throws IOException {
        for (LogSegmentPath segment : LogSegmentPath.getLogSegmentPaths(storage)) {
            read(segment, storage, properties, stored -> {
                LogEntry entry =
                        RatisStateMachineAdapter.toHuckEntry(stored, RatisStateMachineAdapter.envelope(stored));
                if (entry.index() > stateIndex) {
                    receiver.accept(entry);
                }
            });
        }
    }

    /** A segment is named {@code log_first-last} or {@code log_inprogress_first}, and Ratis counts from 0. */
    private static long entriesBefore(LogSegmentPath segment) {
        return Long.parseLong(segment.getPath().getFileName().toString().replaceAll("\\D+(\\d+).*", "$1"));
    }

    private static boolean endsBefore(long index, LogSegmentPath last, RaftStorage storage, RaftProperties properties)
            throws IOException {
        long before = entriesBefore(last);
        return before < index && before + read(last, storage, properties, entry -> {}) < index;
    }

    /** Passes a segment's entries to the consumer, and returns their number. */
    private static int read(
            LogSegmentPath segment, RaftStorage storage, RaftProperties properties, Consumer<LogEntryProto> entries)
            throws IOException {
        return LogSegment.readSegmentFile(
                segment.getPath().toFile(),
                segment.getStartEnd(),
                RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties),
                storage.getLogCorruptionPolicy(),
                null,
                entry -> entries.accept(entry));
    }
}
