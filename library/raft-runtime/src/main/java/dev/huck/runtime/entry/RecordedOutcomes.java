package dev.huck.runtime.entry;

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
    private final long maxStateIndex;
    /** The newest record with the state's checksum. An older checksum says less, so it is not kept. */
    private @Nullable OutcomeRecord withState;

    /** The term of the newest record. */
    private long lastTerm;

    public RecordedOutcomes() {
        this(Long.MAX_VALUE);
    }

    /** @param maxStateIndex the last entry that will be replayed completely; later checksums are ignored */
    public RecordedOutcomes(long maxStateIndex) {
        this.maxStateIndex = maxStateIndex;
    }

    /** Adds the records of a file up to the first damaged one, and returns the length of the intact part. */
    public int addAll(byte[] file) {
        ByteBuffer in = ByteBuffer.wrap(file);
        for (OutcomeRecord each = OutcomeRecord.decode(in); each != null; each = OutcomeRecord.decode(in)) {
            add(each);
        }
        return in.position();
    }

    private void add(OutcomeRecord record) {
        discardFrom(record.first());
        lastTerm = record.term();
        if (record.state().length > 0 && record.last() <= maxStateIndex) {
            withState = record;
        }
        if (record.first() <= record.last()) {
            // Fewer and longer records take less memory.
            Map.Entry<Long, OutcomeRecord> previous = byFirstIndex.lastEntry();
            OutcomeRecord joined = previous == null ? null : previous.getValue().joinedWith(record);
            OutcomeRecord added = (joined == null ? record : joined).withoutState();
            byFirstIndex.put(added.first(), added);
        }
    }

    /** Frees the records that end before an index. */
    public void forgetBefore(long index) {
        Long first = byFirstIndex.floorKey(index);
        if (first != null) {
            byFirstIndex.headMap(first, false).clear();
        }
    }

    /** Forgets the outcomes of the entries from an index on. */
    public void discardFrom(long index) {
        byFirstIndex.tailMap(index, true).clear();
        if (stateIndex() >= index) {
            withState = null;
        }
        Map.Entry<Long, OutcomeRecord> last = byFirstIndex.lastEntry();
        if (last != null) {
            byFirstIndex.put(last.getKey(), last.getValue().before(index));
        }
    }

    /** Returns the last index with a recorded outcome; 0 if there is none. */
    public long lastIndex() {
        return Math.max(
                stateIndex(),
                byFirstIndex.isEmpty() ? 0 : byFirstIndex.lastEntry().getValue().last());
    }

    /** Returns the index of the newest checksum; 0 if there is none. */
    public long stateIndex() {
        return withState == null ? 0 : withState.last();
    }

    /** Returns the {@linkplain OutcomeRecord#state checksum} at {@link #stateIndex}. */
    public long[] state() {
        return withState == null ? new long[0] : withState.state();
    }

    /** Returns the record of an entry, or null. A record of another entry with this index ends the records. */
    public @Nullable OutcomeRecord find(LogEntry entry) {
        if (withState != null && entry.index() == withState.last() && !withState.isOfSameHistory(entry)) {
            withState = null;
        }
        if (entry.term() > lastTerm) {
            discardFrom(entry.index()); // No entry of an earlier term can follow.
        }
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
