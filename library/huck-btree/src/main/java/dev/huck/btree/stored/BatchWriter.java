package dev.huck.btree.stored;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes any number of changes, which need not be atomic, in batches of a bounded size. It holds nothing that would have to be closed. */
final class BatchWriter {
    private static final int MAX_BYTES = 2 << 20;
    private static final int ENTRY_OVERHEAD_BYTES = 32;

    private final TableStore store;

    /** Keys and their values in turn; a null value deletes its key. */
    private final List<byte @Nullable []> changes = new ArrayList<>();

    private long bytes;

    BatchWriter(TableStore store) {
        this.store = store;
    }

    /** @param value null to delete the key */
    void put(byte[] key, byte @Nullable [] value) throws IOException {
        changes.add(key);
        changes.add(value);
        bytes += (long) ENTRY_OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
        if (bytes >= MAX_BYTES) {
            flush();
        }
    }

    void flush() throws IOException {
        if (changes.isEmpty()) {
            return;
        }
        try (TableStore.Batch batch = store.newBatch()) {
            for (int i = 0; i < changes.size(); i += 2) {
                putOrDelete(batch, Objects.requireNonNull(changes.get(i)), changes.get(i + 1));
            }
            batch.write(false);
        }
        changes.clear();
        bytes = 0;
    }

    static void putOrDelete(TableStore.Batch batch, byte[] key, byte @Nullable [] value) throws IOException {
        if (value == null) {
            batch.delete(key);
        } else {
            batch.put(key, value);
        }
    }
}
