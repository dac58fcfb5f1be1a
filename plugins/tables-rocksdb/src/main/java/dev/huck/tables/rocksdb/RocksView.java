package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/** A snapshot of RocksDB. Its lock keeps the snapshot and the database open during a read, which would otherwise crash the JVM. */
final class RocksView implements TableStore.View {
    private static final int MAX_CACHED_SCAN_ENTRIES = 100;

    /** Fewer tombstones in a row cost about as much as a seek. */
    private static final int MAX_UNREMEMBERED_TOMBSTONES = 64;

    private final Path folder;
    private final RocksDB db;
    private final Set<RocksView> openViews;
    private final EmptyRanges emptyRanges;
    private final Snapshot snapshot;
    private final long sequence;
    private final ReadOptions getOptions;
    private final StampedLock lock = new StampedLock();
    private boolean isClosed;

    /** The view removes itself from {@code openViews} once it no longer uses the database. */
    RocksView(Path folder, RocksDB db, EmptyRanges emptyRanges, Set<RocksView> openViews) {
        this.emptyRanges = emptyRanges;
        this.folder = folder;
        this.db = db;
        this.openViews = openViews;
        snapshot = db.getSnapshot();
        sequence = snapshot.getSequenceNumber();
        getOptions = new ReadOptions().setSnapshot(snapshot);
    }

    long sequence() {
        return sequence;
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        SyncMarker.checkKey(key);
        long stamp = lock.readLock();
        try {
            checkOpen();
            return db.get(getOptions, key);
        } catch (RocksDBException e) {
            throw RocksErrors.translate(folder, e);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    @Override
    public List<Map.Entry<byte[], byte[]>> scan(
            byte[] from, byte[] to, boolean isDescending, int maxEntries, int maxBytes) throws IOException {
        if (Arrays.compareUnsigned(from, to) >= 0 || maxEntries < 1) {
            throw new IllegalArgumentException("a scan needs from < to and maxEntries >= 1");
        }
        long stamp = lock.readLock();
        try {
            checkOpen();
            byte[] lower = SyncMarker.afterCounter(isDescending ? from : emptyRanges.skipForward(from, sequence));
            byte[] upper = isDescending ? emptyRanges.skipBackward(to, sequence) : to;
            if (!EmptyRanges.isLess(lower, upper)) {
                return new ArrayList<>();
            }
            // RocksDB tells of tombstones only by giving up, so the first attempt has a limit.
            try {
                return read(lower, upper, isDescending, maxEntries, maxBytes, MAX_UNREMEMBERED_TOMBSTONES);
            } catch (RocksDBException e) {
                if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                    throw e;
                }
            }
            List<Map.Entry<byte[], byte[]>> entries = read(lower, upper, isDescending, maxEntries, maxBytes, 0);
            if (entries.isEmpty()) {
                emptyRanges.add(from, to, sequence);
            } else if (isDescending) {
                emptyRanges.add(EmptyRanges.successor(entries.get(0).getKey()), to, sequence);
            } else {
                emptyRanges.add(from, entries.get(0).getKey(), sequence);
            }
            return entries;
        } catch (RocksDBException e) {
            throw RocksErrors.translate(folder, e);
        } finally {
            lock.unlockRead(stamp);
        }
    }

    private List<Map.Entry<byte[], byte[]>> read(
            byte[] from, byte[] to, boolean isDescending, int maxEntries, int maxBytes, int maxTombstones)
            throws RocksDBException {
        // With bounds, RocksDB does not step over the tombstones beyond the range.
        try (Slice lower = new Slice(from);
                Slice upper = new Slice(to);
                ReadOptions options = new ReadOptions();
                RocksIterator iterator = db.newIterator(options.setSnapshot(snapshot)
                        .setIterateLowerBound(lower)
                        .setIterateUpperBound(upper)
                        .setMaxSkippableInternalKeys(maxTombstones)
                        .setFillCache(maxEntries <= MAX_CACHED_SCAN_ENTRIES))) {
            return read(iterator, isDescending, maxEntries, maxBytes);
        }
    }

    private static List<Map.Entry<byte[], byte[]>> read(
            RocksIterator iterator, boolean isDescending, int maxEntries, int maxBytes) throws RocksDBException {
        List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>(Math.min(maxEntries, 1024));
        if (isDescending) {
            iterator.seekToLast();
        } else {
            iterator.seekToFirst();
        }
        byte[] buffer = new byte[512];
        long bytes = 0;
        while (iterator.isValid()) {
            // An array is allocated much faster in Java than through JNI.
            int length = iterator.key(buffer);
            byte[] key = length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.key();
            length = iterator.value(buffer);
            byte[] value = length <= buffer.length ? Arrays.copyOf(buffer, length) : iterator.value();
            entries.add(Map.entry(key, value));
            bytes += key.length + value.length;
            if (entries.size() == maxEntries || bytes >= maxBytes) {
                break;
            }
            if (isDescending) {
                iterator.prev();
            } else {
                iterator.next();
            }
        }
        // An iterator that meets a damaged block looks like one at the end of its range.
        iterator.status();
        return entries;
    }

    private void checkOpen() throws IOException {
        if (isClosed) {
            throw new IOException("this view of the table store in " + folder + " is closed");
        }
    }

    @Override
    public void close() {
        long stamp = lock.writeLock();
        try {
            if (!isClosed) {
                isClosed = true;
                getOptions.close();
                db.releaseSnapshot(snapshot);
                openViews.remove(this);
            }
        } finally {
            lock.unlockWrite(stamp);
        }
    }
}
