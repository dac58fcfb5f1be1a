package dev.huck.log.chronicle;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log. Chronicle names its files by the hour, so segment N has the name of the Nth hour since 1970.
 * Each time the log is opened, new segments go into a new queue, which is a directory named after its first segment.
 * Chronicle therefore never opens a queue that a crashed process has left.
 *
 * <p>The directory's name also contains the queue's key, a random number that is part of each header's checksum. Stored
 * in the name, the key survives any damage to records.
 */
final class ChronicleSegment {
    private static final String QUEUE_PREFIX = "queue-";
    private static final Pattern QUEUE = Pattern.compile(QUEUE_PREFIX + "([0-7][0-9a-f]{7})-([0-9a-f]{8})");
    private static final Pattern QUEUE_OF_FORMAT_1 = Pattern.compile(QUEUE_PREFIX + "[0-7][0-9a-f]{7}");
    private static final String CHRONICLE_METADATA_FILE = "metadata.cq4t"; // Chronicle creates this file in each queue.
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern("yyyyMMdd-HH'F.cq4'", Locale.ROOT);
    private static final long SECONDS_PER_HOUR = 3600;

    /** The limit for, and the current count of, files that all logs of the process keep open between reads. */
    private static final int MAX_IDLE_FILES = 64;

    static final AtomicInteger IDLE_FILE_COUNT = new AtomicInteger();

    private final int number;
    private final Path file;
    private final int key;

    // Open files that no reader is using. They are not FileChannels, because interrupting a reading thread would close
    // a channel.
    private final Queue<RandomAccessFile> idleFiles = new ConcurrentLinkedQueue<>();

    private volatile boolean deleted;
    private volatile long bytes;

    ChronicleSegment(int number, Path file) {
        this.number = number;
        this.file = file;
        this.key = (int) numberInName(queueOf(this), 2);
    }

    /** Lists the segments in a log's directory, oldest first. */
    static List<ChronicleSegment> list(Path log) throws IOException {
        List<ChronicleSegment> segments = new ArrayList<>();
        for (Path queue : queues(log)) {
            try (Stream<Path> files = Files.list(queue)) {
                files.forEach(file -> {
                    Integer number = number(file);
                    if (number != null) {
                        segments.add(new ChronicleSegment(number, file));
                    }
                });
            }
        }
        segments.sort(Comparator.comparingInt(ChronicleSegment::number));
        return segments;
    }

    /**
     * Lists the queue directories of a log, in no particular order. The list is empty if the log's directory does not
     * exist.
     */
    static List<Path> queues(Path log) throws IOException {
        if (!Files.isDirectory(log)) {
            return List.of();
        }
        List<Path> queues = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(log, QUEUE_PREFIX + "*")) {
            for (Path path : found) {
                String name = path.getFileName().toString();
                if (QUEUE_OF_FORMAT_1.matcher(name).matches()) {
                    throw new IOException(path + ": format 1 is not supported; this version reads format "
                            + ChronicleRecordCodec.FORMAT);
                }
                if (QUEUE.matcher(name).matches() && Files.isDirectory(path)) {
                    queues.add(path);
                }
            }
        }
        return queues;
    }

    /** The directory of a queue, given the number of its first segment and its key. */
    static Path queue(Path log, int first, int key) {
        return log.resolve(String.format(Locale.ROOT, "%s%08x-%08x", QUEUE_PREFIX, first, key));
    }

    private static long numberInName(Path queue, int group) {
        Matcher name = QUEUE.matcher(queue.getFileName().toString());
        if (!name.matches()) {
            throw new IllegalArgumentException(queue + " is not a queue");
        }
        return Long.parseLong(name.group(group), 16);
    }

    /** Returns the directory of the queue that contains a segment. */
    static Path queueOf(ChronicleSegment segment) {
        Path parent = segment.file.getParent();
        if (parent == null) {
            throw new IllegalStateException(segment.file + " is not in a directory");
        }
        return parent;
    }

    /** Returns the number of the newest queue's first segment, or -1 if there is no queue. */
    static int newestQueue(Path log) throws IOException {
        int newest = -1;
        for (Path queue : queues(log)) {
            newest = Math.max(newest, (int) numberInName(queue, 1));
        }
        return newest;
    }

    /** Deletes the queue directories that contain no segments, except for the directory {@code used}. */
    static void deleteEmptyQueues(Path log, @Nullable Path used) throws IOException {
        for (Path queue : queues(log)) {
            if (!queue.equals(used)) {
                try (Stream<Path> files = Files.list(queue)) {
                    if (files.anyMatch(file -> number(file) != null)) {
                        continue;
                    }
                }
                Files.deleteIfExists(queue.resolve(CHRONICLE_METADATA_FILE));
                try {
                    Files.delete(queue);
                } catch (DirectoryNotEmptyException e) {
                    // The directory contains a foreign file, so it stays.
                }
            }
        }
    }

    /** The file of a segment, as Chronicle names it. */
    static Path file(Path queue, int number) {
        return queue.resolve(NAME.format(LocalDateTime.ofEpochSecond(number * SECONDS_PER_HOUR, 0, ZoneOffset.UTC)));
    }

    private static @Nullable Integer number(Path file) {
        try {
            LocalDateTime hour = LocalDateTime.parse(file.getFileName().toString(), NAME);
            return Math.toIntExact(hour.toEpochSecond(ZoneOffset.UTC) / SECONDS_PER_HOUR);
        } catch (DateTimeException | ArithmeticException e) {
            return null; // The file is not a segment.
        }
    }

    int number() {
        return number;
    }

    Path file() {
        return file;
    }

    /** Returns the random key of this segment's queue. */
    int key() {
        return key;
    }

    /** Returns the offset at which the segment's written data ends. */
    long bytes() {
        return bytes;
    }

    void setDataEnd(long end) {
        bytes = end;
    }

    /** Returns an open file for one read. The caller must hand it back with {@link #release}. */
    RandomAccessFile borrow() throws IOException {
        RandomAccessFile kept = pollIdle();
        return kept != null ? kept : new RandomAccessFile(file.toFile(), "r");
    }

    void release(RandomAccessFile borrowed) throws IOException {
        if (IDLE_FILE_COUNT.incrementAndGet() > MAX_IDLE_FILES) {
            IDLE_FILE_COUNT.decrementAndGet();
            borrowed.close();
        } else {
            idleFiles.add(borrowed);
        }
        if (deleted) {
            closeFiles();
        }
    }

    private @Nullable RandomAccessFile pollIdle() {
        RandomAccessFile kept = idleFiles.poll();
        if (kept != null) {
            IDLE_FILE_COUNT.decrementAndGet();
        }
        return kept;
    }

    /** Whether the segment was deleted or is about to be, because it has no live entries. */
    boolean isDeleted() {
        return deleted;
    }

    /** Deletes the segment's file. Readers that have the file open can continue. */
    void delete(ChronicleDiskOperations disk) throws IOException {
        deleted = true; // Set first, because a reader that misses the file checks this flag.
        boolean gone = false;
        try {
            disk.delete(file);
            gone = true;
        } finally {
            deleted = gone;
        }
        closeFiles();
    }

    /** Closes the idle files. Active readers close their files when they finish. */
    void close() throws IOException {
        deleted = true;
        closeFiles();
    }

    private void closeFiles() throws IOException {
        for (RandomAccessFile kept = pollIdle(); kept != null; kept = pollIdle()) {
            kept.close();
        }
    }
}
