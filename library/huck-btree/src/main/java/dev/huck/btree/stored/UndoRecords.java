package dev.huck.btree.stored;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The former values of the keys that were written to the store after its last commit. Each record precedes its change in the store's order of
 * writes, so a crash leaves no change without its record.
 *
 * <p>A record's key ends with its number (8 bytes). Its value has the length of the changed key (4; negative if the key did not exist), that key,
 * and its former value.
 */
final class UndoRecords {
    private static final byte[] FIRST = Keys.of(0, new byte[] {'u'});
    private static final byte[] END = Keys.of(0, new byte[] {'v'});

    private long count;

    /** @param before null if the key does not exist */
    void add(BatchWriter batches, byte[] key, byte @Nullable [] before) throws IOException {
        byte[] value = before == null ? new byte[0] : before;
        batches.put(
                ByteBuffer.allocate(FIRST.length + Long.BYTES)
                        .put(FIRST)
                        .putLong(count++)
                        .array(),
                ByteBuffer.allocate(Integer.BYTES + key.length + value.length)
                        .putInt(before == null ? -key.length : key.length)
                        .put(key)
                        .put(value)
                        .array());
    }

    /** Puts the former values back, the newest first. A crash may interrupt this, because it can be repeated until the records are deleted. */
    void undo(StoreView view, BatchWriter batches) throws IOException {
        StoreCursor cursor = new StoreCursor(view, Direction.DESCENDING);
        count = 0;
        for (Map.Entry<byte[], byte[]> each = cursor.peek(END, FIRST);
                each != null;
                each = cursor.peek(each.getKey(), FIRST)) {
            byte[] record = each.getValue();
            int length = ByteBuffer.wrap(record).getInt();
            int keyEnd = Integer.BYTES + Math.abs(length);
            batches.put(
                    Arrays.copyOfRange(record, Integer.BYTES, keyEnd),
                    length < 0 ? null : Arrays.copyOfRange(record, keyEnd, record.length));
            count++;
        }
        batches.flush();
    }

    boolean isEmpty() {
        return count == 0;
    }

    void delete(TableStore.Batch batch) throws IOException {
        if (count > 0) {
            batch.deleteRange(FIRST, END);
            count = 0;
        }
    }
}
