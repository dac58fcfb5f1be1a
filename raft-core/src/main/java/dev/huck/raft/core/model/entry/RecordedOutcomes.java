package dev.huck.raft.core.model.entry;

import dev.huck.raft.api.spi.LogEntry;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes that one node has recorded. A record replaces everything from its first index on, because the node has
 * then applied those entries again.
 */
public final class RecordedOutcomes {
    private final NavigableMap<Long, OutcomeRecord> byFirstIndex = new TreeMap<>();

    /** Adds the records of a file up to the first damaged one, and returns the length of the intact part. */
    public int addAll(byte[] file) {
        ByteBuffer in = ByteBuffer.wrap(file);
        for (OutcomeRecord each = OutcomeRecord.decode(in); each != null; each = OutcomeRecord.decode(in)) {
            discardFrom(each.first());
            byFirstIndex.put(each.first(), each);
        }
        return in.position();
    }

    /** Forgets the outcomes of the entries from an index on. */
    public void discardFrom(long index) {
        byFirstIndex.tailMap(index, true).clear();
        Map.Entry<Long, OutcomeRecord> last = byFirstIndex.lastEntry();
        if (last != null) {
            byFirstIndex.put(last.getKey(), last.getValue().before(index));
        }
    }

    /** Returns the last index with a recorded outcome; 0 if there is none. */
    public long lastIndex() {
        return byFirstIndex.isEmpty() ? 0 : byFirstIndex.lastEntry().getValue().last();
    }

    /** Returns the record of an entry, or null. A record of another entry with this index ends the records. */
    public @Nullable OutcomeRecord find(LogEntry entry) {
        Map.Entry<Long, OutcomeRecord> floor = byFirstIndex.floorEntry(entry.index());
        if (floor == null || floor.getValue().last() < entry.index()) {
            return null;
        }
        if (floor.getValue().covers(entry)) {
            return floor.getValue();
        }
        discardFrom(entry.index());
        return null;
    }
}
