package dev.huck.log.lmdb;

import dev.huck.raft.api.Durability;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.LmdbException;
import org.lmdbjava.Txn;

/**
 * The LMDB environment with its two databases. A write transaction grows the memory map when the map is full.
 * Transactions are refused once the environment is closed. One thread writes at a time, and any number of threads read.
 */
final class LmdbEnvironment implements Closeable {
    /** The name of LMDB's data file. */
    static final String DATA_FILE = "data.mdb";

    /** LMDB's lock file, which lists readers and the writer. */
    static final String LOCK_FILE = "lock.mdb";

    /**
     * Address space for the map, in bytes. Unused address space costs nothing, and the file grows only with its
     * contents. When the map is full, it doubles.
     */
    static final long MAP_SIZE = 64L << 30;

    private static final String STAGING_FOLDER = "new";
    private static final int MAX_READERS = 512;
    /** Size of LMDB's lock file: 64 bytes for each reader, plus overhead. */
    private static final int LOCK_BYTES = 64 * MAX_READERS + 4096;

    private final Path directory;
    private final Path file;
    private final LmdbDiskOperations disk;
    private final LmdbLastTransactionFile lastCommit;
    private final Durability durability;

    // Each open transaction holds the read lock. Resizing or closing the memory map takes the write lock, because LMDB
    // does not wait for readers, which would then read unmapped memory.
    private final ReentrantReadWriteLock transactions = new ReentrantReadWriteLock();
    private OpenDatabases databases;
    private long mapSize;
    private boolean closed;

    // The id of the last transaction when the log was opened. It is not recorded as durable, because after a failed
    // sync the operating system may show a transaction that is not on disk.
    private long lastTransactionAtOpen;

    /** The handles of the open LMDB environment and its two databases. */
    private record OpenDatabases(Env<ByteBuffer> env, Dbi<ByteBuffer> entries, Dbi<ByteBuffer> meta) {
        private static Dbi<ByteBuffer> create(Env<ByteBuffer> env, String name) {
            return env.dbiBuilder()
                    .name(name)
                    .nativeComparator()
                    .flags(DbiFlags.MDB_CREATE)
                    .open();
        }

        static OpenDatabases of(Env<ByteBuffer> env, LmdbDiskOperations disk, Path file) throws IOException {
            try {
                disk.afterOpen(file);
                return new OpenDatabases(
                        env,
                        disk.commit(file, () -> create(env, "entries")),
                        disk.commit(file, () -> create(env, "meta")));
            } catch (IOException | RuntimeException | Error e) {
                env.close();
                throw e;
            }
        }
    }

    /** The body of a transaction. The body of a write transaction is run again if the memory map was full. */
    interface TransactionBody<T> {
        T run(Txn<ByteBuffer> transaction) throws IOException;
    }

    private LmdbEnvironment(
            OpenDatabases databases,
            Path directory,
            LmdbDiskOperations disk,
            LmdbLastTransactionFile lastCommit,
            Durability durability,
            long mapSize) {
        this.databases = databases;
        this.directory = directory;
        this.file = directory.resolve(DATA_FILE);
        this.disk = disk;
        this.lastCommit = lastCommit;
        this.durability = durability;
        this.mapSize = mapSize;
        this.lastTransactionAtOpen = lastTransaction();
    }

    /**
     * Opens or creates the environment.
     *
     * @param directory an existing directory that the caller has locked and {@linkplain LmdbDataFileRepair checked for damage}
     * @param durability at {@code HIGH} each commit is fully synced. At lower levels LMDB omits the second of a
     *     commit's two syncs: a power failure may then undo the last commit, but never damages existing data
     * @param mapSize the initial size of the memory map in bytes
     */
    static LmdbEnvironment open(Path directory, LmdbDiskOperations disk, Durability durability, long mapSize)
            throws IOException {
        Path file = directory.resolve(DATA_FILE);
        LmdbLastTransactionFile lastCommit = LmdbLastTransactionFile.open(directory, disk);
        try {
            if (!Files.exists(file) || Files.size(file) == 0) {
                createDataFile(directory, disk, file, mapSize);
            }
            lastCommit.beforeFirstCommit();
            return new LmdbEnvironment(
                    openFile(directory, disk, durability, mapSize), directory, disk, lastCommit, durability, mapSize);
        } catch (IOException | RuntimeException | Error e) {
            lastCommit.close();
            throw e;
        }
    }

    /**
     * Creates LMDB's data file in a staging folder and moves the complete file into place. LMDB misinterprets a file
     * that a crash has left incomplete.
     */
    private static void createDataFile(Path directory, LmdbDiskOperations disk, Path file, long mapSize)
            throws IOException {
        Path folder = directory.resolve(STAGING_FOLDER);
        StagingDirectory.createEmpty(folder);
        openFile(folder, disk, Durability.HIGH, mapSize).env().close();
        Files.move(folder.resolve(DATA_FILE), file, StandardCopyOption.ATOMIC_MOVE);
        StagingDirectory.delete(folder);
    }

    private static OpenDatabases openFile(Path directory, LmdbDiskOperations disk, Durability durability, long mapSize)
            throws IOException {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // lmdbjava and jnr find their native libraries and implementations through the thread's class loader.
        thread.setContextClassLoader(LmdbEnvironment.class.getClassLoader());
        try {
            fillLockFile(directory);
            Env<ByteBuffer> env = Env.builder(LmdbDirectBufferProxy.INSTANCE)
                    .mapSize(mapSize)
                    .maxDbs(2)
                    .maxReaders(MAX_READERS)
                    .flags(flags(durability))
                    .open(directory);
            return OpenDatabases.of(env, disk, directory.resolve(DATA_FILE));
        } catch (LmdbException e) {
            throw LmdbExceptionMapper.of(directory.resolve(DATA_FILE), "opening", e);
        } catch (LinkageError | UnsupportedOperationException e) {
            throw new IOException(LmdbLibraryLoader.loadFailureMessage(directory, e), e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * Allocates LMDB's lock file by writing zeros. LMDB only sets the file's length and writes through a memory map,
     * for which the operating system kills the process if the disk is full. Allocating the space first turns this into
     * an ordinary error.
     */
    private static void fillLockFile(Path directory) throws IOException {
        Path file = directory.resolve(LOCK_FILE);
        try {
            // No other process has the lock file open, because the directory is locked.
            Files.write(file, new byte[LOCK_BYTES], StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new IOException("disk full or failing: " + file + " can't be written: " + e.getMessage(), e);
        }
    }

    private static EnvFlags[] flags(Durability durability) {
        return durability == Durability.HIGH
                ? new EnvFlags[] {EnvFlags.MDB_NOTLS}
                : new EnvFlags[] {EnvFlags.MDB_NOTLS, EnvFlags.MDB_NOMETASYNC};
    }

    Path directory() {
        return directory;
    }

    LmdbDiskOperations disk() {
        return disk;
    }

    /** Returns the path of LMDB's data file. */
    Path file() {
        return file;
    }

    /**
     * Returns the database of entries by index, see {@link LmdbEntryCodec}. Call this and {@link #meta} only within a
     * transaction.
     */
    Dbi<ByteBuffer> entries() {
        return databases.entries;
    }

    /** Returns the database with the log's bounds, see {@link LmdbLogBoundsCodec}. */
    Dbi<ByteBuffer> meta() {
        return databases.meta;
    }

    /**
     * Runs a read-only transaction, which sees a consistent state of both databases. No LMDB buffer may escape from the
     * transaction.
     */
    <T> T read(TransactionBody<T> work) throws IOException {
        transactions.readLock().lock();
        try {
            checkOpen();
            try (Txn<ByteBuffer> transaction = beginRead()) {
                return work.run(transaction);
            }
        } catch (LmdbException e) {
            throw LmdbExceptionMapper.of(file, "reading", e);
        } finally {
            transactions.readLock().unlock();
        }
    }

    /**
     * Begins a read transaction, and retries if it raced with two commits. LMDB first looks up the last transaction id
     * and then reads one of two meta pages. After two commits in between, that page belongs to a later transaction,
     * which would be mistaken for damage.
     */
    private Txn<ByteBuffer> beginRead() {
        while (true) {
            Txn<ByteBuffer> transaction = databases.env.txnRead();
            if (lastTransaction() - transaction.id() < 2) {
                return transaction;
            }
            transaction.close();
        }
    }

    /** Runs a write transaction, which changes both databases atomically. */
    <T> T write(TransactionBody<T> work) throws IOException {
        while (true) {
            try {
                return tryWrite(work);
            } catch (Env.MapFullException e) {
                grow();
            } catch (LmdbException e) {
                throw LmdbExceptionMapper.of(file, "writing", e);
            }
        }
    }

    private <T> T tryWrite(TransactionBody<T> work) throws IOException {
        transactions.readLock().lock();
        try {
            checkOpen();
            try (Txn<ByteBuffer> transaction = databases.env.txnWrite()) {
                T result = work.run(transaction);
                disk.commit(file, () -> {
                    transaction.commit();
                    return result;
                });
                // Each commit syncs all earlier data, but syncs its own meta page only at durability HIGH.
                recordDurableTransaction(lastTransaction() - (durability == Durability.HIGH ? 0 : 1));
                return result;
            }
        } finally {
            transactions.readLock().unlock();
        }
    }

    private void recordDurableTransaction(long transaction) throws IOException {
        if (transaction > lastTransactionAtOpen) {
            lastCommit.advanceTo(transaction);
        }
    }

    /**
     * Returns the id of the last committed transaction. Each transaction also stores its id in the bounds record, see
     * {@link LmdbLogBoundsCodec}.
     */
    long lastTransaction() {
        return databases.env.info().lastTransactionId;
    }

    private void grow() throws IOException {
        transactions.writeLock().lock();
        try {
            checkOpen();
            mapSize = Math.multiplyExact(mapSize, 2);
            databases.env.setMapSize(mapSize);
        } catch (ArithmeticException | LmdbException e) {
            throw new IOException("growing the map of " + file + " beyond " + mapSize + " bytes failed: " + e, e);
        } finally {
            transactions.writeLock().unlock();
        }
    }

    /** Syncs all commits so far. */
    void sync() throws IOException {
        transactions.readLock().lock();
        try {
            checkOpen();
            disk.sync(file, () -> databases.env.sync(true));
            recordDurableTransaction(lastTransaction());
        } catch (LmdbException e) {
            throw LmdbExceptionMapper.of(file, "syncing", e);
        } finally {
            transactions.readLock().unlock();
        }
    }

    /** Syncs the log's directory, so that its file names survive a power failure. */
    void syncDirectory() throws IOException {
        disk.syncDirectory(directory);
    }

    /**
     * Replaces LMDB's data file between two transactions. The replacement is durable on return. After a failure, either
     * the old or the new file is in place.
     *
     * @param newer a synced and closed data file that holds the same log
     * @param transaction the id of the last transaction in the new file
     */
    void replaceFile(Path newer, long transaction) throws IOException {
        transactions.writeLock().lock();
        try {
            checkOpen();
            closed = true;
            databases.env.close();
            try {
                // After a crash either data file may be in place, and their transaction ids differ, so no id is
                // recorded meanwhile.
                lastCommit.resetTo(0);
                Files.move(newer, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
                disk.syncDirectory(directory);
                lastCommit.advanceTo(transaction);
                lastTransactionAtOpen = transaction;
            } finally {
                reopen();
            }
        } finally {
            transactions.writeLock().unlock();
        }
    }

    /**
     * Reopens whichever data file is in place. Reads must keep working after any failure, so a failed attempt is
     * retried once, and the failure is still thrown.
     */
    private void reopen() throws IOException {
        try {
            databases = openFile(directory, disk, durability, mapSize);
            closed = false;
        } catch (IOException e) {
            databases = openFile(directory, disk, durability, mapSize);
            closed = false;
            throw e;
        }
    }

    /** Returns the size of the data file including free pages, or 0 if the size can't be determined. */
    long sizeInBytes() {
        try {
            return Files.size(file);
        } catch (IOException e) {
            return 0;
        }
    }

    /** Waits for open transactions and closes the environment. Idempotent. */
    @Override
    public void close() throws IOException {
        transactions.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                databases.env.close();
            }
            lastCommit.close();
        } finally {
            transactions.writeLock().unlock();
        }
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the log " + file + " is closed");
        }
    }
}
