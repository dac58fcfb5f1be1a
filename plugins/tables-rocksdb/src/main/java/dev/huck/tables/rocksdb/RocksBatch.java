package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** Collects changes outside the heap. Only {@link #write} uses the database, so the other methods are safe after its close. */
final class RocksBatch implements TableStore.Batch {
    private final Path folder;
    private final RocksTableStore store;
    private final WriteBatch changes = new WriteBatch();
    private final List<byte[]> putKeys = new ArrayList<>();
    private boolean isFinished;

    RocksBatch(Path folder, RocksTableStore store) {
        this.folder = folder;
        this.store = store;
    }

    @Override
    public synchronized void put(byte[] key, byte[] value) throws IOException {
        checkUnfinished();
        SyncMarker.checkKey(key);
        try {
            changes.put(key, value);
            putKeys.add(key);
        } catch (RocksDBException e) {
            throw RocksErrors.translate(folder, e);
        }
    }

    @Override
    public synchronized void delete(byte[] key) throws IOException {
        checkUnfinished();
        SyncMarker.checkKey(key);
        try {
            changes.delete(key);
        } catch (RocksDBException e) {
            throw RocksErrors.translate(folder, e);
        }
    }

    @Override
    public synchronized void deleteRange(byte[] from, byte[] to) throws IOException {
        checkUnfinished();
        // RocksDB would notice a reversed range only after it has logged the batch.
        if (Arrays.compareUnsigned(from, to) >= 0) {
            throw new IllegalArgumentException("deleteRange needs from < to");
        }
        try {
            changes.deleteRange(SyncMarker.afterCounter(from), to);
        } catch (RocksDBException e) {
            throw RocksErrors.translate(folder, e);
        }
    }

    @Override
    public synchronized void write(boolean isSynced) throws IOException {
        checkUnfinished();
        isFinished = true;
        store.write(changes, putKeys, isSynced);
    }

    private void checkUnfinished() throws IOException {
        if (isFinished) {
            throw new IOException("this batch is already written or closed");
        }
    }

    @Override
    public synchronized void close() {
        isFinished = true;
        changes.close();
    }
}
