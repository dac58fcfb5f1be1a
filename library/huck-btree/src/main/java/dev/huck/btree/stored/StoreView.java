package dev.huck.btree.stored;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A view of a store, which the live trees and their captures share until the last of them releases it. Thread-safe. */
final class StoreView {
    /** A scan returns about this much at once. */
    static final int MAX_SCAN_BYTES = 256 << 10;

    private final TableStore.View view;
    private final Function<IOException, TableStoreError> failures;
    private final AtomicInteger users = new AtomicInteger(1);

    StoreView(TableStore.View view, Function<IOException, TableStoreError> failures) {
        this.view = view;
        this.failures = failures;
    }

    byte @Nullable [] get(byte[] key) {
        try {
            return view.get(key);
        } catch (IOException e) {
            throw failures.apply(e);
        }
    }

    List<Map.Entry<byte[], byte[]>> scan(byte[] from, byte[] to, boolean isDescending, int maxEntries) {
        try {
            return view.scan(from, to, isDescending, maxEntries, MAX_SCAN_BYTES);
        } catch (IOException e) {
            throw failures.apply(e);
        }
    }

    boolean hasKeyIn(byte[] from, byte[] to) {
        return !scan(from, to, false, 1).isEmpty();
    }

    StoreView retain() {
        users.incrementAndGet();
        return this;
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            view.close();
        }
    }
}
