package dev.huck.log.segment;

import dev.huck.raft.api.spi.LogPosition;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log. Its name records the log's bounds when the segment was started. Truncation, compaction and reset
 * therefore only create a new file name, which is atomic and can't be undone by a damaged sector.
 *
 * <p>Entries in earlier segments with an index of {@link SegmentFileName#first} or higher are not part of the log.
 */
final class LogSegment {
    /** The minimum distance between two offsets in the sparse index. */
    private static final int INDEX_INTERVAL_BYTES = 64 << 10;

    private final Path file;
    private final SegmentFileName name;

    /** A sparse index from log index to file offset. A search for an entry starts at one of these offsets. */
    private final ConcurrentNavigableMap<Long, Long> sparseIndex = new ConcurrentSkipListMap<>(Map.of(0L, 0L));

    private volatile long lastIndexedOffset;
    private volatile boolean retired;

    /**
     * The fields that are encoded in a segment's file name.
     *
     * @param number the segment's number, higher than that of any earlier segment
     * @param previousSegment the number of the segment that holds the preceding entries; 0 if there are none
     * @param first the index of the first entry to be written to this segment
     * @param termBefore the term of the preceding entry, or of the base
     * @param base the position just before the log's first entry
     * @param key a random number for this use of the file. It invalidates the records of earlier uses, and keeps
     *     clients from forging records
     */
    record SegmentFileName(long number, long previousSegment, long first, long termBefore, LogPosition base, int key) {
        private static final Pattern PATTERN = Pattern.compile("(\\d{1,18}-){2}(\\d{1,19}-){4}\\p{XDigit}{8}\\.log1");

        /** Parses a file name, or returns null if it is not the name of a segment. */
        static @Nullable SegmentFileName parse(String file) {
            if (!PATTERN.matcher(file).matches()) {
                return null;
            }
            String[] parts = file.split("[-.]");
            long[] numbers =
                    Stream.of(parts).limit(6).mapToLong(Long::parseLong).toArray();
            LogPosition base = new LogPosition(numbers[4], numbers[5]);
            int key = Integer.parseUnsignedInt(parts[6], 16);
            return new SegmentFileName(numbers[0], numbers[1], numbers[2], numbers[3], base, key);
        }

        @Override
        public String toString() {
            String bounds = String.join(
                    "-",
                    Stream.of(number, previousSegment, first, termBefore, base.index(), base.term())
                            .map(String::valueOf)
                            .toList());
            return bounds + "-" + HexFormat.of().toHexDigits(key) + ".log1";
        }
    }

    LogSegment(Path directory, SegmentFileName name) {
        this.file = directory.resolve(name.toString());
        this.name = name;
    }

    Path file() {
        return file;
    }

    SegmentFileName name() {
        return name;
    }

    long number() {
        return name.number();
    }

    /** Returns the index at which this segment's entries start. */
    long first() {
        return name.first();
    }

    /** Marks the segment as removed from the log. Its file may then be deleted or reused. */
    void retire() {
        retired = true;
    }

    /** Whether the segment was removed from the log. A reader with an old view checks this before it reports damage. */
    boolean isRetired() {
        return retired;
    }

    /** Adds a record's offset to the sparse index, unless a nearby offset is already there. */
    void indexRecord(long index, long offset) {
        if (offset >= lastIndexedOffset + INDEX_INTERVAL_BYTES) {
            lastIndexedOffset = offset;
            sparseIndex.put(index, offset);
        }
    }

    /** Returns the file offset at which the search for an entry starts. */
    long offsetBefore(long index) {
        return sparseIndex.floorEntry(index).getValue();
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
