package dev.huck.btree.stored;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Scans a view, and reads ahead in growing batches, so that neither the first entry nor a long range is slow. */
final class StoreCursor {
    private static final int MAX_BATCH_ENTRIES = 4096;

    private final StoreView view;
    private final Direction direction;
    private List<Map.Entry<byte[], byte[]>> batch = List.of();
    private int next;
    private int batchSize = 1;

    // The bound to which this cursor has moved, and the one up to which it has read the view. Both are null at first.
    private byte @Nullable [] position;
    private byte @Nullable [] readTo;

    StoreCursor(StoreView view, Direction direction) {
        this.view = view;
        this.direction = direction;
    }

    StoreView view() {
        return view;
    }

    /** Whether this cursor has moved beyond a bound, to which it can't return. */
    boolean hasPassed(byte[] bound) {
        return position != null && direction.precedes(bound, position);
    }

    /** Moves to a bound, and returns the first entry between it and another bound. */
    Map.@Nullable Entry<byte[], byte[]> peek(byte[] begin, byte[] end) {
        position = begin;
        while (next < batch.size() && direction.isBefore(batch.get(next).getKey(), begin)) {
            next++;
        }
        if (next == batch.size()) {
            read(readTo != null && direction.precedes(begin, readTo) ? readTo : begin, end);
        }
        return next < batch.size() && direction.isBefore(batch.get(next).getKey(), end) ? batch.get(next) : null;
    }

    private void read(byte[] begin, byte[] end) {
        if (!direction.precedes(begin, end)) {
            return;
        }
        batch = view.scan(
                direction.lower(begin, end), direction.upper(begin, end), direction == Direction.DESCENDING, batchSize);
        next = 0;
        long bytes = 0;
        for (Map.Entry<byte[], byte[]> entry : batch) {
            bytes += (long) entry.getKey().length + entry.getValue().length;
        }
        boolean isWhole = batch.size() < batchSize && bytes < StoreView.MAX_SCAN_BYTES;
        readTo =
                isWhole ? end : direction.boundAfter(batch.get(batch.size() - 1).getKey());
        batchSize = Math.min(4 * batchSize, MAX_BATCH_ENTRIES);
    }
}
