package dev.huck.log.segment;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files in a log's directory. A file whose entries are all gone is renamed and reused, because its blocks are
 * allocated. If there is none, a new file is filled with zeros in the background before it is needed.
 */
final class SegmentFiles implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);

    /** The file being filled in the background, before it gets a segment's name. */
    private static final String SPARE = "spare";

    /** How many files without live entries are kept, as they will be needed soon. */
    static final int MOST_SPARE = 4;

    /** Nothing is filled in advance when less than this many segments would fit on the disk. */
    private static final int LEAST_ROOM = 8;

    final Path directory;
    final int segmentBytes;
    final Disk disk;
    private final Executor background;

    /** Files without live entries, oldest first. */
    private final Deque<Path> free = new ArrayDeque<>();

    private @Nullable CompletableFuture<Path> filling;
    private volatile boolean closed;

    SegmentFiles(Path directory, int segmentBytes, Disk disk, Executor background) {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        this.disk = disk;
        this.background = background;
    }

    /** The segments in a directory, by number. */
    static List<Segment> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> Segment.Name.parse(String.valueOf(file.getFileName())))
                    .filter(Objects::nonNull)
                    .map(name -> new Segment(directory, name))
                    .sorted(Comparator.comparingLong(Segment::number))
                    .toList();
        }
    }

    /**
     * Creates a segment's file. When this returns, its name is on disk, and with it the bounds that the name records.
     */
    Segment begin(Segment.Name name) throws IOException {
        Segment segment = new Segment(directory, name);
        Path spare = hasSpare() ? free.poll() : null;
        if (spare == null) {
            disk.create(segment.file());
        } else {
            disk.rename(spare, segment.file());
        }
        disk.syncDirectory(directory);
        if (filling != null && filling.isCompletedExceptionally()) {
            filling = null; // Not retried earlier: space may be short, and the log needs what is left.
        }
        return segment;
    }

    /**
     * Takes back a segment without live entries. Call this once the change that made it obsolete is on disk. A file that was
     * cut off, or never grew to its full length, is not worth reusing.
     */
    void retire(Segment segment) {
        segment.retire();
        if (segment.file().toFile().length() < segmentBytes) {
            delete(segment.file());
        } else {
            free.add(segment.file());
        }
    }

    /** Takes back what a log doesn't need when it is first changed, and the file that a process was filling when it died. */
    void retireAllBut(LogView log) throws IOException {
        // If a segment is missing, those before it are kept: somebody may find it.
        long from = log.isWhole() ? 0 : log.segments().firstEntry().getValue().number();
        for (Segment each : list(directory)) {
            boolean isUsed = log.segments().values().stream().anyMatch(used -> used.number() == each.number());
            if (!isUsed && each.number() >= from) {
                retire(each);
            }
        }
        Path spare = directory.resolve(SPARE);
        if (Files.exists(spare)) {
            free.add(spare);
        }
    }

    /** Whether a file is available that is already filled. */
    boolean hasSpare() {
        if (filling != null && filling.isDone() && !filling.isCompletedExceptionally()) {
            free.add(filling.join());
            filling = null;
        }
        return !free.isEmpty();
    }

    /** Starts to fill a file if none is available, and the log does not need the space itself. */
    void prepareSpare() {
        if (!hasSpare() && filling == null && directory.toFile().getUsableSpace() >= (long) LEAST_ROOM * segmentBytes) {
            filling = CompletableFuture.supplyAsync(this::fill, background);
        }
    }

    private Path fill() {
        Path spare = directory.resolve(SPARE);
        byte[] zeros = new byte[Math.min(segmentBytes, SegmentWriter.MOST_AT_ONCE)];
        try (RandomAccessFile file = new RandomAccessFile(spare.toFile(), "rw")) {
            for (long at = 0; at < segmentBytes && !closed; at += zeros.length) {
                disk.write(spare, file, zeros, zeros.length, false);
            }
            disk.sync(spare, file);
            return spare;
        } catch (IOException e) {
            LOG.debug("{} can't be preallocated: {}", spare, e.toString()); // The node reports a full disk.
            delete(spare);
            throw new IllegalStateException(e);
        }
    }

    /** Deletes a file without live entries, if there are more than {@code kept} of them. */
    void deleteOne(int kept) {
        if (hasSpare() && free.size() > kept) {
            delete(free.remove());
        }
    }

    /** A file that can't be deleted only takes space. */
    private void delete(Path file) {
        try {
            disk.delete(file);
        } catch (IOException e) {
            LOG.warn("{} holds no live entries but can't be deleted: {}", file, e.toString());
        }
    }

    /** Waits until no more data is being written. */
    @Override
    public void close() {
        closed = true;
        if (filling != null) {
            filling.handle((file, error) -> file).join();
        }
    }
}
