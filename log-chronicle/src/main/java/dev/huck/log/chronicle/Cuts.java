package dev.huck.log.chronicle;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The suffix truncations of a log, which tell recovery which entry records are obsolete. Each bounds record repeats the
 * whole list, so losing one bounds record does not resurrect truncated entries.
 *
 * @param changes how often the log's bounds have changed so far; a gap in this count reveals a lost bounds record
 * @param cuts the truncations, ordered by log index, which is also the order of their queue positions
 */
record Cuts(int changes, List<Cut> cuts) {
    static final Cuts NONE = new Cuts(0, List.of());

    private static final int CUT_BYTES = 2 * Long.BYTES;

    // The maximum number of truncations that fit into a record. It is not reached in practice: each truncation takes an
    // election, and compaction removes old truncations from the list.
    private static final int MAX = 16_384;

    /**
     * One removal of entries from the end of the log.
     *
     * @param index the index of the first entry that was removed
     * @param place the queue position of the truncation; earlier records of the removed entries are obsolete
     */
    record Cut(long index, long place) {}

    /**
     * Returns the history after one more change of the log's bounds.
     *
     * @param base the index of the log's new base
     * @param dropped the first index that was removed from the end of the log; {@code Long.MAX_VALUE} for none
     * @param place the queue position of the record of this change
     */
    Cuts moved(long base, long dropped, long place) {
        List<Cut> all = new ArrayList<>(cuts);
        all.removeIf(cut -> cut.index() >= dropped);
        if (dropped != Long.MAX_VALUE) {
            all.add(new Cut(dropped, place));
        }
        // Of the truncations before the log's first entry, only the latest has to be kept.
        while (all.size() > 1 && all.get(1).index() <= base + 1) {
            all.remove(0);
        }
        if (all.size() > MAX) {
            // Merges the two oldest truncations. Recovery of a damaged log may then discard too many records, but never
            // too few.
            Cut first = all.remove(0);
            all.set(0, new Cut(first.index(), all.get(0).place()));
        }
        return new Cuts(changes + 1, List.copyOf(all));
    }

    /**
     * Returns the lowest log index that was truncated after this queue position, or {@code Long.MAX_VALUE} if there is
     * none.
     */
    long firstDead(long place) {
        for (Cut cut : cuts) {
            if (cut.place() > place) {
                return cut.index();
            }
        }
        return Long.MAX_VALUE;
    }

    int bytes() {
        return cuts.size() * CUT_BYTES;
    }

    void encode(ByteBuffer target) {
        for (Cut cut : cuts) {
            target.putLong(cut.index()).putLong(cut.place());
        }
    }

    /** Decodes truncations up to the end of the buffer. */
    static Cuts decode(int changes, ByteBuffer source) {
        List<Cut> cuts = new ArrayList<>();
        while (source.remaining() >= CUT_BYTES) {
            cuts.add(new Cut(source.getLong(), source.getLong()));
        }
        return new Cuts(changes, List.copyOf(cuts));
    }
}
