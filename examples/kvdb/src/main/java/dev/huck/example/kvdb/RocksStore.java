package dev.huck.example.kvdb;

import dev.huck.raft.api.CommitPoint;
import dev.huck.raft.api.Snapshot;
import java.io.Closeable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * A sorted map of bytes in RocksDB, with one open transaction. The first byte of every key must be from 1 to 254.
 */
final class RocksStore implements Closeable {
    private static final byte[] COMMIT_POINT = {0};
    private static final byte[] FIRST_KEY = {1};
    private static final byte[] AFTER_LAST_KEY = {(byte) 255};

    /** The first bytes of a snapshot: "kvd1". */
    private static final int SNAPSHOT_FORMAT = 0x6b766431;

    private static final int RESTORE_BATCH_BYTES = 4 << 20;

    private final RocksDB db;
    /** The changes since the last commit, in native memory. Of several changes to one key, reads see the last. */
    private final WriteBatchWithIndex transaction = new WriteBatchWithIndex(true);

    private final ReadOptions latest = new ReadOptions();
    private final WriteOptions synced = new WriteOptions().setSync(true);

    private RocksStore(RocksDB db) {
        this.db = db;
    }

    static RocksStore open(Path folder) throws IOException {
        // By default, RocksDB unpacks its native library under a new temporary name, which every kill -9 leaves behind.
        NativeLibraryLoader.getInstance().loadLibrary(folder.toAbsolutePath().toString());
        try (Options options = new Options();
                BloomFilter filter = new BloomFilter()) {
            options.setCreateIfMissing(true)
                    .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(filter))
                    .setMaxLogFileSize(8 << 20)
                    .setKeepLogFileNum(3);
            return new RocksStore(RocksDB.open(options, folder.toString()));
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    byte @Nullable [] get(byte[] key) throws IOException {
        try {
            return transaction.getFromBatchAndDB(db, latest, key);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    void put(byte[] key, byte[] value) throws IOException {
        try {
            transaction.put(key, value);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    void delete(byte[] key) throws IOException {
        try {
            transaction.delete(key);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    /** Receives the entries of a scan, and must not change the store. */
    @FunctionalInterface
    interface Visitor {
        /** Returns false to end the scan. */
        boolean visit(byte[] key, byte[] value);
    }

    /** Visits the entries whose keys have a prefix, in order, from the first key that is not less than {@code from}. */
    void scan(byte[] prefix, byte[] from, Visitor visitor) throws IOException {
        // Closing the outer iterator also closes the inner one.
        try (RocksIterator entries = transaction.newIteratorWithBase(db.newIterator(latest))) {
            entries.seek(from);
            while (entries.isValid()) {
                byte[] key = entries.key();
                if (!startsWith(key, prefix) || !visitor.visit(key, entries.value())) {
                    break;
                }
                entries.next();
            }
            entries.status();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private static boolean startsWith(byte[] key, byte[] prefix) {
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    Optional<CommitPoint> commitPoint() throws IOException {
        return Optional.ofNullable(get(COMMIT_POINT)).map(CommitPoint::fromBytes);
    }

    void commit(CommitPoint point) throws IOException {
        try {
            transaction.put(COMMIT_POINT, point.toBytes());
            db.write(synced, transaction);
            transaction.clear();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    void rollback() {
        transaction.clear();
    }

    /** Writes a single range tombstone, so memory does not grow with the data, and open snapshots stay readable. */
    void clear() throws IOException {
        transaction.clear();
        try {
            db.deleteRange(COMMIT_POINT, AFTER_LAST_KEY);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    /** Captures the committed entries, without copying them. */
    Snapshot snapshot() {
        org.rocksdb.Snapshot checkpoint = db.getSnapshot();
        return new Snapshot() {
            @Override
            public void writeTo(DataOutput out) throws IOException {
                writeEntries(checkpoint, out);
            }

            @Override
            public void discard() {
                db.releaseSnapshot(checkpoint);
            }
        };
    }

    private void writeEntries(org.rocksdb.Snapshot checkpoint, DataOutput out) throws IOException {
        try (ReadOptions captured = new ReadOptions();
                RocksIterator entries =
                        db.newIterator(captured.setSnapshot(checkpoint).setFillCache(false))) {
            out.writeInt(SNAPSHOT_FORMAT);
            for (entries.seek(FIRST_KEY); entries.isValid(); entries.next()) {
                out.writeBoolean(true);
                writeBytes(entries.key(), out);
                writeBytes(entries.value(), out);
            }
            // A read error ends the loop too, and must not pass for the end of the data.
            entries.status();
            out.writeBoolean(false);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    /** Writes past the transaction, which would have to hold all data. The next commit syncs these writes too. */
    void restore(DataInput in) throws IOException {
        if (in.readInt() != SNAPSHOT_FORMAT) {
            throw new IOException("the snapshot was not written by kvdb");
        }
        try (WriteBatch batch = new WriteBatch();
                WriteOptions unsynced = new WriteOptions()) {
            while (in.readBoolean()) {
                batch.put(readBytes(in), readBytes(in));
                if (batch.getDataSize() >= RESTORE_BATCH_BYTES) {
                    db.write(unsynced, batch);
                    batch.clear();
                }
            }
            db.write(unsynced, batch);
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] readBytes(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        transaction.close();
        latest.close();
        synced.close();
        try {
            db.closeE();
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    private static IOException failure(RocksDBException cause) {
        return new IOException("RocksDB failed: " + cause.getMessage(), cause);
    }
}
