package dev.huck.raft.core.backup;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.model.entry.OutcomeRecord;
import dev.huck.raft.core.platform.logging.EngineLogger;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Appends the queued entries to this node's own segments, so that nodes that share a folder need no coordination. One
 * thread calls {@link #flush}; the other methods are thread-safe.
 */
final class LogArchiver {
    /** No segment is appended to after this time, so that other nodes can safely delete an old segment. */
    static final Duration MAX_SEGMENT_AGE = Duration.ofHours(1);

    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long MAX_SEGMENT_BYTES = 64L << 20;

    private final Path root;
    private final long cluster;
    private final long writer;
    private final long maxSegmentNanos;
    private final ArchiveQueue queue;
    private final AtomicLong discontinuities = new AtomicLong();

    /** The entries that were taken from the queue, and are kept until they are written. */
    private List<LogEntry> unwritten = List.of();

    private volatile boolean hasUnwritten;
    private volatile long unwrittenSince;

    /** The index after this node's last archived entry; 0 until it is read from the folder. */
    private long next;

    /** The term of this node's last archived entry at the start; the maximum if that is not known. */
    private long lastTermAtStart = Long.MAX_VALUE;

    private long lastTerm;

    private boolean hasWritten;
    private @Nullable ArchiveSegment segment;
    private long segmentBytes;
    private long segmentCreatedAt;

    /**
     * Creates an archiver for the node with the store id {@code writer}.
     *
     * @param segmentAge when a segment is ended, if that is before {@link #MAX_SEGMENT_AGE}; at most the retention period
     */
    LogArchiver(Path root, long cluster, long writer, Duration segmentAge, ArchiveQueue queue) {
        this.root = root;
        this.cluster = cluster;
        this.writer = writer;
        this.maxSegmentNanos = Math.min(segmentAge.toNanos(), MAX_SEGMENT_AGE.toNanos());
        this.queue = queue;
    }

    /** Returns a number that grows whenever this node may have left a gap in the archive. */
    long discontinuities() {
        return discontinuities.get();
    }

    /** Returns the last entry that this node has archived; 0 for none. For the thread that flushes. */
    long lastIndex() {
        return lastTerm == 0 ? 0 : next - 1;
    }

    /** Returns the term of the entry {@link #lastIndex}. */
    long lastTerm() {
        return lastTerm;
    }

    /** Returns for how long the oldest entry that is not archived has waited. */
    long lagNanos() {
        return hasUnwritten ? System.nanoTime() - unwrittenSince : queue.waitedNanos();
    }

    /** Writes all queued entries. After a failure, the next call writes the same entries again. */
    void flush() throws IOException {
        if (next == 0) {
            next = findEnd();
        }
        writeUnwritten();
        unwrittenSince = System.nanoTime() - queue.waitedNanos();
        hasUnwritten = true;
        long last = queue.lastIndex();
        boolean hasMore = true;
        while (hasMore) {
            unwritten = queue.take();
            hasMore =
                    !unwritten.isEmpty() && unwritten.get(unwritten.size() - 1).index() < last;
            writeUnwritten();
        }
        hasUnwritten = false;
        ArchiveSegment current = segment;
        List<OutcomeRecord> outcomes = current == null ? List.of() : queue.drainOutcomes();
        if (current != null && !outcomes.isEmpty()) {
            ArchivedOutcomes.append(current, outcomes);
        }
    }

    private long findEnd() throws IOException {
        ArchiveSegment last = ArchiveFolder.list(ArchiveFolder.of(root, cluster))
                .lastSegmentsFrom(Long.MAX_VALUE)
                .get(writer);
        if (last == null) {
            return 1;
        }
        return last.read(0, entry -> {
                    lastTermAtStart = entry.term();
                    lastTerm = entry.term();
                    return true;
                })
                .next();
    }

    /**
     * Removes the entries that were archived before a restart from {@link #unwritten}. An entry with a higher term than
     * the archive's end replaces entries that a power failure has erased, so a new segment begins with it.
     */
    private void skipArchived() throws IOException {
        for (LogEntry entry : unwritten) {
            if (entry.index() < next && entry.term() > lastTermAtStart) {
                for (ArchiveSegment old :
                        ArchiveFolder.list(ArchiveFolder.of(root, cluster)).segments()) {
                    if (old.writer() == writer && old.first() >= entry.index()) {
                        old.delete();
                    }
                }
                LOG.warn("the cluster has lost the archived entries {} to {}", entry.index(), next - 1);
                next = entry.index();
            }
        }
        unwritten = unwritten.stream().filter(each -> each.index() >= next).toList();
    }

    private void writeUnwritten() throws IOException {
        skipArchived();
        while (!unwritten.isEmpty()) {
            long first = unwritten.get(0).index();
            int count = 1;
            while (count < unwritten.size() && unwritten.get(count).index() == first + count) {
                count++;
            }
            append(unwritten.subList(0, count));
            if (first != next && hasWritten) {
                LOG.warn(
                        "this node has not archived the entries {} to {}: it has received a snapshot instead, or the"
                                + " backup folder was too slow. A backup follows, unless another node has them",
                        next,
                        first - 1);
            }
            if (first != next || !hasWritten) {
                discontinuities.incrementAndGet();
            }
            hasWritten = true;
            next = first + count;
            lastTerm = unwritten.get(count - 1).term();
            unwritten = List.copyOf(unwritten.subList(count, unwritten.size()));
        }
    }

    private void append(List<LogEntry> consecutive) throws IOException {
        long first = consecutive.get(0).index();
        ArchiveSegment current = segment;
        if (current != null
                && first == next
                && segmentBytes < MAX_SEGMENT_BYTES
                && System.nanoTime() - segmentCreatedAt < maxSegmentNanos) {
            try {
                segmentBytes = current.append(segmentBytes, consecutive);
                return;
            } catch (NoSuchFileException e) {
                hasWritten = false;
            }
        }
        segment = null;
        current = ArchiveFolder.segment(root, cluster, first, writer);
        segmentCreatedAt = System.nanoTime();
        segmentBytes = current.append(0, consecutive);
        segment = current;
    }
}
