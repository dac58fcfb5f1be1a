package dev.huck.log.segment;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.internal.AbstractLogStore;
import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A log store in segment files. Entries are appended to the newest segment. The log's bounds are changed by starting a
 * new segment, whose file name records them.
 */
final class SegmentLogStore extends AbstractLogStore {
    private final SegmentFiles files;
    private final SyncedMark mark;
    private final boolean syncsEachWrite;
    private final SecureRandom random = new SecureRandom();

    /** The result of recovery; null once the recovered data has been synced. */
    private @Nullable Recovery found;

    private @Nullable SegmentWriter writer;
    private volatile LogView log;

    private SegmentLogStore(LogDirectory lock, SegmentFiles files, Durability durability) throws IOException {
        super(files.directory, lock);
        Recovery recovery = Recovery.of(files.directory);
        this.files = files;
        this.syncsEachWrite = durability == Durability.HIGH;
        this.found = recovery;
        this.log = recovery.log();
        this.mark = new SyncedMark(files.directory);
    }

    /**
     * Opens or creates a log.
     *
     * @param segmentBytes the size at which a new segment is started
     * @param background the executor that preallocates segment files
     */
    static SegmentLogStore open(Path directory, Durability durability, int segmentBytes, Disk disk, Executor background)
            throws IOException {
        Path real = LogDirectory.make(directory);
        LogDirectory.checkUsable(real, LogDirectory.LOCK, SyncedMark.FILE);
        return lockAndOpen(
                real,
                lock -> new SegmentLogStore(lock, new SegmentFiles(real, segmentBytes, disk, background), durability));
    }

    @Override
    public LogPosition base() {
        return log.base();
    }

    @Override
    public LogPosition last() {
        return log.last();
    }

    @Override
    protected void doAppend(List<LogEntry> entries) throws IOException {
        change(() -> {
            LogPosition last = last();
            for (LogEntry entry : entries) {
                writerFor(Record.bytes(entry.payload().length), last).put(entry);
                last = new LogPosition(entry.index(), entry.term());
            }
            SegmentWriter current = Objects.requireNonNull(writer);
            current.flush();
            log = log.withLast(last);
            if (syncsEachWrite) {
                mark.write(current.segment().number(), current.synced(), last);
            }
            if (current.isGrowing()) {
                files.prepareSpare();
            }
        });
    }

    /**
     * Returns the writer for the next record. Starts a new segment if the current segment is full, or if it would have
     * to grow and a preallocated file is available.
     */
    private SegmentWriter writerFor(long bytes, LogPosition last) throws IOException {
        SegmentWriter current = writer;
        if (current != null && current.end() > 0 && !current.hasRoom(bytes)) {
            if (current.end() + bytes > files.segmentBytes || files.hasSpare()) {
                current.flush();
                current = null;
            }
        }
        if (current == null) {
            current = begin(base(), last, last()); // Readers never see a partial append.
        }
        current.makeRoom(bytes);
        return current;
    }

    @Override
    protected void doTruncateSuffix(long from) throws IOException {
        keep(base(), position(from - 1));
    }

    @Override
    protected void doTruncatePrefix(long through) throws IOException {
        keep(position(through), last());
    }

    private LogPosition position(long index) throws IOException {
        if (index == base().index()) {
            return base();
        }
        if (index == last().index()) {
            return last();
        }
        try (LogReader reader = new LogReader(log)) {
            return reader.position(index);
        }
    }

    /** Removes all entries outside these bounds. */
    private void keep(LogPosition base, LogPosition last) throws IOException {
        change(() -> begin(base, last, last));
    }

    @Override
    protected void doReset(LogPosition base) throws IOException {
        change(() -> begin(base, base, base));
    }

    /**
     * Starts a new segment after the last entry to keep.
     *
     * @param shown the last entry that readers see
     */
    private SegmentWriter begin(LogPosition base, LogPosition last, LogPosition shown) throws IOException {
        vouch();
        SegmentWriter before = writer;
        if (before != null) {
            before.sync();
        }
        // In the middle of an append, the segments hold more than readers see.
        LogView old = last.index() > last().index() ? log.withLast(last) : log;
        NavigableMap<Long, Segment> left = old.between(base, last);
        long number = LogView.newest(old.segments()) + 1;
        long follows = LogView.newest(left);
        if (follows == 0 && last.index() > base.index()) {
            follows = old.segments().firstEntry().getValue().name().before(); // That segment is missing, and may be restored.
        }
        Segment segment =
                files.begin(new Segment.Name(number, follows, last.index() + 1, last.term(), base, random.nextInt()));
        mark.write(number, 0, last); // Lets recovery notice if the new segment's file is lost.
        writer = new SegmentWriter(segment, files, syncsEachWrite);
        left.put(segment.first(), segment);
        log = new LogView(base, shown, left);
        if (before != null) {
            before.close();
        }
        old.segments().values().stream()
                .filter(each -> !left.containsValue(each))
                .forEach(files::retire);
        files.deleteOne(SegmentFiles.MOST_SPARE);
        return writer;
    }

    /**
     * Syncs the data that existed when the log was opened, unless that is already done. Opening does not sync, because
     * a failed sync must be permanent: a failed open would be retried, and the operating system could then falsely
     * report success.
     */
    private void vouch() throws IOException {
        if (found == null) {
            return;
        }
        if (!log.segments().isEmpty()) {
            Path newest = log.segments().lastEntry().getValue().file();
            try (RandomAccessFile file = new RandomAccessFile(newest.toFile(), "rw")) {
                if (found.end() < file.length()) {
                    files.disk.truncate(newest, file, found.end());
                }
                files.disk.sync(newest, file);
            }
        }
        files.disk.syncDirectory(files.directory);
        files.retireAllBut(log);
        found = null;
    }

    @Override
    protected void doSync() throws IOException {
        change(() -> {
            if (writer == null && !log.segments().isEmpty()) {
                begin(base(), last(), last()); // The new segment's name implies that all earlier segments are synced.
            }
            vouch();
            if (writer != null && !syncsEachWrite) {
                writer.sync();
                mark.write(writer.segment().number(), writer.synced(), last());
            }
            files.deleteOne(SegmentFiles.MOST_SPARE);
        });
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) throws IOException {
        checkOpen();
        try (LogReader reader = new LogReader(log)) {
            return reader.read(from, sink);
        }
    }

    @Override
    public long sizeInBytes() {
        return log.segments().values().stream()
                .mapToLong(segment -> segment.file().toFile().length())
                .sum();
    }

    /** Deletes files without live entries, which are otherwise kept for reuse. */
    @Override
    protected boolean doShrink() throws IOException {
        change(() -> {
            vouch();
            files.deleteOne(0);
        });
        return files.hasSpare();
    }

    @Override
    protected void closeFiles() throws IOException {
        files.close();
        try (mark) {
            if (writer != null) {
                writer.close();
            }
        }
    }

    /** Runs an operation on the files. If the operation fails, the store accepts no more changes. */
    private void change(WriteOperation operation) throws IOException {
        try {
            operation.run();
        } catch (IOException | RuntimeException | Error e) {
            markFailed(e);
            boolean isFull = files.directory.toFile().getUsableSpace() < SegmentWriter.MOST_AT_ONCE;
            throw new IOException(
                    (isFull ? "disk full: " : "") + "writing " + files.directory + " failed: " + e.getMessage(), e);
        }
    }
}
