package dev.huck.tables.rocksdb;

import dev.huck.raft.api.spi.CorruptTableStoreException;
import dev.huck.raft.api.spi.TableStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One database of RocksDB. Every call into it holds a lock that {@link #close} needs, because a later call would crash the JVM. */
final class RocksTableStore implements TableStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksTableStore.class);

    private final Path folder;
    private final Options options;
    private final RocksDB db;
    private final RocksMeter meter;
    private final SyncMarker marker;
    private final EmptyRanges emptyRanges;
    private final SpaceReclaimer reclaimer;
    private final Consumer<RocksTableStore> onClose;
    private final Set<RocksView> views = ConcurrentHashMap.newKeySet();
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Object closeLock = new Object();
    private volatile boolean isClosed;
    private volatile @Nullable IOException failure;

    private RocksTableStore(
            Path folder,
            Options options,
            RocksDB db,
            RocksMeter meter,
            Duration reclaimInterval,
            Consumer<RocksTableStore> onClose)
            throws IOException, RocksDBException {
        this.folder = folder;
        this.options = options;
        this.db = db;
        this.meter = meter;
        this.onClose = onClose;
        emptyRanges = new EmptyRanges(db.getLatestSequenceNumber());
        reclaimer = new SpaceReclaimer(db, reclaimInterval);
        marker = new SyncMarker(folder, SyncMarker.Position.of(db));
    }

    /** Opens a store, which takes over the options, also if this fails. */
    static RocksTableStore open(
            Path folder, Options options, Duration reclaimInterval, Consumer<RocksTableStore> onClose)
            throws IOException {
        RocksMeter meter = new RocksMeter(folder, options);
        RocksDB db = null;
        RocksTableStore store = null;
        try {
            db = RocksRecovery.open(folder, options);
            store = new RocksTableStore(folder, options, db, meter, reclaimInterval, onClose);
            store.measure();
            return store;
        } catch (RocksDBException e) {
            throw RocksErrors.translate(folder, e);
        } finally {
            if (store == null) {
                if (db != null) {
                    db.close();
                }
                options.close();
                meter.close();
            }
        }
    }

    @Override
    public View view() throws IOException {
        lock.readLock().lock();
        try {
            checkUsable();
            RocksView view = new RocksView(folder, db, emptyRanges, views);
            views.add(view);
            return view;
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public Batch newBatch() throws IOException {
        checkUsable();
        return new RocksBatch(folder, this);
    }

    void write(WriteBatch changes, List<byte[]> putKeys, boolean isSynced) throws IOException {
        lock.readLock().lock();
        try (WriteOptions writeOptions = new WriteOptions()) {
            checkUsable();
            if (isSynced) {
                marker.beforeSync(changes);
            }
            emptyRanges.beforeWrite(putKeys);
            meter.beginWrite();
            db.write(writeOptions.setSync(isSynced), changes);
            emptyRanges.afterWrite(db.getLatestSequenceNumber());
            if (changes.hasDelete() || changes.hasDeleteRange()) {
                reclaimer.onTombstonesWritten();
            }
            if (isSynced) {
                marker.afterSync(db);
            }
        } catch (RocksDBException e) {
            IOException translated = RocksErrors.translate(folder, e);
            fail(translated);
            throw translated;
        } finally {
            meter.endWrite();
            lock.readLock().unlock();
        }
    }

    @Override
    public Statistics statistics() {
        return meter.latest();
    }

    void measure() {
        inBackground(() -> {
            meter.measure(db);
            marker.refresh(db);
            return false;
        });
    }

    /** Runs at most one compaction, and returns whether it has. */
    boolean reclaimSpace(ReclaimBudget budget) {
        return failure == null
                && inBackground(() -> {
                    long latest = db.getLatestSequenceNumber();
                    return reclaimer.step(
                            views.stream().mapToLong(RocksView::sequence).reduce(latest, Math::min), budget);
                });
    }

    private boolean inBackground(BackgroundTask task) {
        if (isClosed || !lock.readLock().tryLock()) {
            return false;
        }
        try {
            return !isClosed && task.run();
        } catch (RocksDBException e) {
            IOException translated = RocksErrors.translate(folder, e);
            if (translated instanceof CorruptTableStoreException) {
                fail(translated);
            } else if (!isClosed) {
                // If the error is fatal, RocksDB refuses the next write. Otherwise the task is tried again.
                LOG.warn("Background work on the table store in {} has failed: {}", folder, e.getMessage());
            }
            return false;
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            // The thread serves the other stores too, so it must go on.
            LOG.warn("Background work on the table store in {} has failed", folder, e);
            return false;
        } finally {
            lock.readLock().unlock();
        }
    }

    private void fail(IOException cause) {
        if (!isClosed && failure == null) {
            failure = cause;
        }
    }

    private void checkUsable() throws IOException {
        if (isClosed) {
            throw RocksErrors.closed(folder);
        }
        checkNotFailed();
    }

    private void checkNotFailed() throws IOException {
        IOException cause = failure;
        if (cause != null) {
            // A new exception each time, because try-with-resources can't add an exception to itself.
            String message = String.valueOf(cause.getMessage());
            throw cause instanceof CorruptTableStoreException
                    ? new CorruptTableStoreException(message, cause)
                    : new IOException(message, cause);
        }
    }

    @Override
    public void close() throws IOException {
        synchronized (closeLock) {
            if (isClosed) {
                return;
            }
            isClosed = true;
            // This ends a running compaction and a stalled write, which hold the lock.
            db.cancelAllBackgroundWork(false);
            lock.writeLock().lock();
            try (options;
                    meter;
                    marker) {
                views.forEach(RocksView::close);
                db.closeE();
            } catch (RocksDBException e) {
                checkNotFailed();
                throw RocksErrors.translate(folder, e);
            } finally {
                lock.writeLock().unlock();
                onClose.accept(this);
            }
            checkNotFailed();
        }
    }

    private interface BackgroundTask {
        boolean run() throws IOException, RocksDBException;
    }
}
