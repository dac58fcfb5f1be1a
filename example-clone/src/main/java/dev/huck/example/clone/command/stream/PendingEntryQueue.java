package dev.huck.example.clone.command.stream;

import dev.huck.btree.BTreePrefixView;
import dev.huck.example.clone.command.stream.ConsumerGroup.PendingEntry;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The order in which {@code XREADGROUP CLAIM} takes a group's pending entries: first the released ones, then the others by delivery
 * time. Each delivery has an ordinal, which orders those of one millisecond as in Redis. It is empty if it is unknown.
 *
 * <p>Until the group's first {@code CLAIM}, the queue holds only the released entries, so other groups do not pay for it.
 */
final class PendingEntryQueue {
    /** The approximate memory that an entry needs in the queue. */
    static final long BYTES_PER_ENTRY = 80;

    private static final byte[] NOTHING = {};
    private static final byte[] LAST_ORDINAL = {0};
    private static final byte[] IS_COMPLETE = {1};
    private static final byte[] QUEUE = {2};
    private static final byte[] RELEASED = {2, 0};

    private final BTreePrefixView region;

    /** Null until it is read. */
    private @Nullable Boolean isComplete;

    /** 0 until it is read. */
    private long lastOrdinal;

    PendingEntryQueue(BTreePrefixView region) {
        this.region = region;
    }

    byte[] nextOrdinal() {
        byte[] stored = lastOrdinal == 0 ? region.get(LAST_ORDINAL) : null;
        lastOrdinal = (stored == null ? lastOrdinal : ByteBuffer.wrap(stored).getLong()) + 1;
        byte[] ordinal = ByteBuffer.allocate(Long.BYTES).putLong(lastOrdinal).array();
        region.put(LAST_ORDINAL, ordinal);
        return ordinal;
    }

    boolean isComplete() {
        if (isComplete == null) {
            isComplete = region.get(IS_COMPLETE) != null;
        }
        return isComplete;
    }

    /** The caller must then add all pending entries. */
    void markComplete() {
        isComplete = true;
        region.put(IS_COMPLETE, NOTHING);
    }

    void add(PendingEntry entry, byte[] ordinal) {
        if (entry.isReleased() || isComplete()) {
            region.put(key(entry, ordinal), NOTHING);
        }
    }

    void remove(PendingEntry entry, byte[] ordinal) {
        if (entry.isReleased() || isComplete()) {
            region.remove(key(entry, ordinal));
        }
    }

    private static byte[] key(PendingEntry entry, byte[] ordinal) {
        return ByteBuffer.allocate(QUEUE.length + 1 + 2 * Long.BYTES + StreamId.BYTES)
                .put(QUEUE)
                .put((byte) (entry.isReleased() ? 0 : 1))
                .putLong(entry.delivered() ^ Long.MIN_VALUE) // A dump may have a negative time.
                .put(Arrays.copyOf(ordinal, Long.BYTES))
                .put(entry.id().encode())
                .array();
    }

    /** Visits the IDs in order, until the visitor returns false. The visitor must not modify the stream. */
    void visit(Predicate<StreamId> visitor) {
        visit(QUEUE, visitor);
    }

    private void visit(byte[] prefix, Predicate<StreamId> visitor) {
        region.within(prefix)
                .visit(
                        NOTHING,
                        (key, marked, bytes, offset, length) -> visitor.test(
                                StreamId.read(ByteBuffer.wrap(key).position(key.length - StreamId.BYTES))));
    }

    long countReleased() {
        return region.within(RELEASED).size();
    }

    void forEachReleased(Consumer<StreamId> action) {
        visit(RELEASED, id -> {
            action.accept(id);
            return true;
        });
    }
}
