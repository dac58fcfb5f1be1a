package dev.huck.log.chronicle;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The suffix truncations of a log, which tell recovery which entry records are obsolete. Each bounds record repeats the
 * whole list, so losing one bounds record does not resurrect truncated entries.
 *
 * @param boundsChanges how often the log's bounds have changed so far; a gap in this count reveals a lost bounds record
 * @param truncations the truncations, ordered by log index, which is also the order of their queue positions
 */
record LogTruncationHistory(int boundsChanges, List<SuffixTruncation> truncations) {
    static final LogTruncationHistory NONE = new LogTruncationHistory(0, List.of());

    private static final int TRUNCATION_BYTES = 2 * Long.BYTES;

    // The maximum number of truncations that fit into a record. It is not reached in practice: each truncation takes an
    // election, and compaction removes old truncations from the list.
    private static final int MAX_TRUNCATIONS = 16_384;

    /**
     * One removal of entries from the end of the log.
     *
     * @param index the index of the first entry that was removed
     * @param queuePosition the queue position of the truncation; earlier records of the removed entries are obsolete
     */
    record SuffixTruncation(long index, long queuePosition) {}

    /**
     * Returns the history after one more change of the log's bounds.
     *
     * @param base the index of the log's new base
     * @param dropped the first index that was removed from the end of the log; {@code Long.MAX_VALUE} for none
     * @param queuePosition the queue position of the record of this change
     */
    LogTruncationHistory afterBoundsChange(long base, long dropped, long queuePosition) {
        List<SuffixTruncation> all = new ArrayList<>(truncations);
        all.removeIf(cut -> cut.index() >= dropped);
        if (dropped != Long.MAX_VALUE) {
            all.add(new SuffixTruncation(dropped, queuePosition));
        }
        // Of the truncations before the log's first entry, only the latest has to be kept.
        while (all.size() > 1 && all.get(1).index() <= base + 1) {
            all.remove(0);
        }
        if (all.size() > MAX_TRUNCATIONS) {
            // Merges the two oldest truncations. Recovery of a damaged log may then discard too many records, but never
            // too few.
            SuffixTruncation first = all.remove(0);
            all.set(0, new SuffixTruncation(first.index(), all.get(0).queuePosition()));
        }
        return new LogTruncationHistory(boundsChanges + 1, List.copyOf(all));
    }

    /**
     * Returns the lowest log index that was truncated after this queue position, or {@code Long.MAX_VALUE} if there is
     * none.
     */
    long firstTruncatedIndex(long queuePosition) {
        for (SuffixTruncation cut : truncations) {
            if (cut.queuePosition() > queuePosition) {
                return cut.index();
            }
        }
        return Long.MAX_VALUE;
    }

    int bytes() {
        return truncations.size() * TRUNCATION_BYTES;
    }

    void encode(ByteBuffer target) {
        for (SuffixTruncation cut : truncations) {
            target.putLong(cut.index()).putLong(cut.queuePosition());
        }
    }

    /** Decodes truncations up to the end of the buffer. */
    static LogTruncationHistory decode(int boundsChanges, ByteBuffer source) {
        List<SuffixTruncation> truncations = new ArrayList<>();
        while (source.remaining() >= TRUNCATION_BYTES) {
            truncations.add(new SuffixTruncation(source.getLong(), source.getLong()));
        }
        return new LogTruncationHistory(boundsChanges, List.copyOf(truncations));
    }
}
