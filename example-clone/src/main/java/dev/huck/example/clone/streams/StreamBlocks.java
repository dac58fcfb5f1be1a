package dev.huck.example.clone.streams;

import dev.huck.example.clone.tree.Region;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Emulates the blocks in which Redis stores stream entries, because trimming with {@code ~} removes only whole blocks.
 * The clone stores entries one by one, and this class records where the blocks would start, so that approximate
 * trimming leaves as many entries as in Redis.
 */
final class StreamBlocks {
    /**
     * The size at which a block is full. Redis packs entries differently, so its blocks may hold slightly more or fewer
     * entries.
     */
    private static final long BYTES = 4096;
    /** The approximate overhead of an entry in a Redis block, in addition to its fields and values. */
    private static final long OVERHEAD = 8;

    /**
     * Maps the first ID of each block to the number of entries and bytes ever added to the block, and to the block's
     * last ID.
     */
    private final Region starts;

    private final Region entries;

    StreamBlocks(Region starts, Region entries) {
        this.starts = starts;
        this.entries = entries;
    }

    long count() {
        return starts.size();
    }

    /** Assigns a new entry to the last block, or to a new block if the last block is full. */
    void add(StreamId id, int size, long perBlock) {
        long count = count();
        if (count > 0) {
            byte[] last = starts.nth(count - 1);
            ByteBuffer filled = filling(last);
            long added = filled.getLong();
            long bytes = filled.getLong() + size;
            if (bytes < BYTES && (perBlock == 0 || added < perBlock)) {
                put(last, added + 1, bytes + OVERHEAD, id);
                return;
            }
        }
        put(id.encode(), 1, size + OVERHEAD, id);
    }

    private ByteBuffer filling(byte[] start) {
        return ByteBuffer.wrap(Objects.requireNonNull(starts.get(start)));
    }

    private void put(byte[] start, long added, long bytes, StreamId last) {
        starts.put(
                start,
                ByteBuffer.allocate(2 * Long.BYTES + StreamId.BYTES)
                        .putLong(added)
                        .putLong(bytes)
                        .put(last.encode())
                        .array());
    }

    /** Called after an entry was removed. Removes the entry's block if the block is now empty. */
    void removed(StreamId id) {
        long block = blockOf(id);
        byte[] start = starts.nth(block);
        if (entries.rank(start) == entriesThrough(block)) {
            starts.remove(start);
        }
    }

    /** Called after all entries up to and including the given ID were removed. */
    void trimmed(StreamId last) {
        long block = blockOf(last);
        if (block > 0) {
            starts.removeThrough(starts.nth(block - 1));
        }
        removed(last);
    }

    /**
     * Returns how many of the oldest entries can be trimmed if only whole blocks are removed.
     *
     * @param most the maximum number of entries to remove
     * @param before a block is kept if it has ever held this ID or a later ID; null to ignore IDs
     */
    long whole(long most, @Nullable StreamId before) {
        long blocks = most >= entries.size() ? count() : blockOf(StreamId.decode(entries.nth(most)));
        if (blocks > 0 && before != null && !before.isAfter(lastId(blocks - 1))) {
            blocks--;
        }
        return blocks == 0 ? 0 : entriesThrough(blocks - 1);
    }

    private StreamId lastId(long block) {
        return StreamId.read(filling(starts.nth(block)).position(2 * Long.BYTES));
    }

    private long blockOf(StreamId id) {
        byte[] key = id.encode();
        return starts.rank(key) - (starts.get(key) == null ? 1 : 0);
    }

    private long entriesThrough(long block) {
        return block + 1 < count() ? entries.rank(starts.nth(block + 1)) : entries.size();
    }
}
