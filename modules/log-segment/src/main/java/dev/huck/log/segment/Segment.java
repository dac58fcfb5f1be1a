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
 * A file of the log. Its name records the bounds of the log when the segment was started. Truncation, compaction and
 * reset therefore create a new name in the directory, which either exists or does not, and which no damaged sector can
 * affect.
 *
 * <p>Entries in earlier segments from {@link Name#first} on are no longer part of the log.
 */
final class Segment {
    /** Distance between the offsets that are remembered; a search starts at one of them. */
    private static final int BYTES_BETWEEN_MARKS = 64 << 10;

    private final Path file;
    private final Name name;

    /** The offsets of some records, by the index of their entry. */
    private final ConcurrentNavigableMap<Long, Long> marks = new ConcurrentSkipListMap<>(Map.of(0L, 0L));

    private volatile long lastMark;
    private volatile boolean retired;

    /**
     * The information in a file's name.
     *
     * @param number higher than that of any earlier segment
     * @param before number of the segment with the entries before the first; 0 if there are none
     * @param first index of the first entry to be written here
     * @param termBefore term of the previous entry, or of the base
     * @param base of the log
     * @param key a random number for this use of the file. It invalidates records of earlier uses, and clients who
     *     don't know it can't forge a record
     */
    record Name(long number, long before, long first, long termBefore, LogPosition base, int key) {
        private static final Pattern FORM = Pattern.compile("(\\d{1,18}-){2}(\\d{1,19}-){4}\\p{XDigit}{8}\\.log1");

        /** Parses a name; null if it is not a segment's. */
        static @Nullable Name parse(String file) {
            if (!FORM.matcher(file).matches()) {
                return null;
            }
            String[] parts = file.split("[-.]");
            long[] numbers =
                    Stream.of(parts).limit(6).mapToLong(Long::parseLong).toArray();
            LogPosition base = new LogPosition(numbers[4], numbers[5]);
            int key = Integer.parseUnsignedInt(parts[6], 16);
            return new Name(numbers[0], numbers[1], numbers[2], numbers[3], base, key);
        }

        @Override
        public String toString() {
            String bounds = String.join(
                    "-",
                    Stream.of(number, before, first, termBefore, base.index(), base.term())
                            .map(String::valueOf)
                            .toList());
            return bounds + "-" + HexFormat.of().toHexDigits(key) + ".log1";
        }
    }

    Segment(Path directory, Name name) {
        this.file = directory.resolve(name.toString());
        this.name = name;
    }

    Path file() {
        return file;
    }

    Name name() {
        return name;
    }

    long number() {
        return name.number();
    }

    /** The first entry in this segment, if it has any. */
    long first() {
        return name.first();
    }

    /** The log no longer needs this segment: its file may be deleted or reused from now on. */
    void retire() {
        retired = true;
    }

    /** Readers of an old view check this when something is not where it should be. */
    boolean isRetired() {
        return retired;
    }

    /** Remembers a record's offset, unless one nearby is known. */
    void passed(long index, long offset) {
        if (offset >= lastMark + BYTES_BETWEEN_MARKS) {
            lastMark = offset;
            marks.put(index, offset);
        }
    }

    /** Where to start searching for an entry. */
    long offsetBefore(long index) {
        return marks.floorEntry(index).getValue();
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
