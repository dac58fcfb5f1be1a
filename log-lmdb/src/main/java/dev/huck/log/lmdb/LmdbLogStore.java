package dev.huck.log.lmdb;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.internal.AbstractLogStore;
import dev.huck.raft.api.spi.LogDirectory;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log store on LMDB. Every change is one transaction, so a crash leaves the log as it was either before or after the
 * change. At durability {@code HIGH} the transaction is synced when the change returns; at lower levels {@link #sync}
 * syncs it.
 *
 * <p>Compaction moves the log's base at once, which hides the compacted records. Each later append deletes some of
 * those records, so that no single change takes long.
 */
final class LmdbLogStore extends AbstractLogStore {
    private static final Logger LOG = LoggerFactory.getLogger(LmdbLogStore.class);

    // A transaction's changed pages are kept in memory until it commits.
    private static final long MAX_TRANSACTION_BYTES = 64 << 20;

    // Each append deletes this many compacted records, or twice as many as it adds if that is more, so that deletion
    // catches up.
    private static final int MIN_DELETED = 512;
    private static final int MAX_DELETED = 5_000;

    private final LmdbEnvironment environment;
    private final Durability durability;
    private final EntryCodec entryCodec;
    private final EndsCodec endsCodec;
    private final Truncations truncations = new Truncations();

    private boolean foundSynced;
    private @Nullable SmallerFile smaller;
    private boolean endChecked;

    // Both bounds are in one object, so that a reader never sees an old base together with a new last entry.
    private volatile StoredLog stored;

    private LmdbLogStore(
            LogDirectory directoryLock, LmdbEnvironment environment, Durability durability, StoredLog stored) {
        super(environment.file(), directoryLock);
        this.environment = environment;
        this.durability = durability;
        this.entryCodec = new EntryCodec(environment.file());
        this.endsCodec = new EndsCodec(environment.file());
        this.stored = stored;
    }

    /**
     * Opens or creates a log.
     *
     * @param mapSize the initial size of the memory map in bytes
     */
    static LogStore open(Path directory, Disk disk, Durability durability, long mapSize) throws IOException {
        Path real = LogDirectory.make(directory);
        LogDirectory.checkUsable(
                real, LogDirectory.LOCK, LmdbEnvironment.DATA_FILE, LmdbEnvironment.LOCK_FILE, LastCommit.FILE);
        LastCommit.create(real);
        return lockAndOpen(real, lock -> {
            Natives.prepare(real);
            SmallerFile.delete(real);
            DamagedFile.replace(real, disk, mapSize);
            return open(lock, LmdbEnvironment.open(real, disk, durability, mapSize), durability);
        });
    }

    static LogStore open(LogDirectory lock, LmdbEnvironment environment, Durability durability) throws IOException {
        try {
            StoredLog stored = StoredLog.loadOrCreate(environment);
            return new LmdbLogStore(lock, environment, durability, stored);
        } catch (IOException | RuntimeException | Error e) {
            environment.close();
            throw e;
        }
    }

    @Override
    public LogPosition base() {
        return stored.base();
    }

    @Override
    public LogPosition last() {
        return stored.last();
    }

    @Override
    protected void doAppend(List<LogEntry> entries) throws IOException {
        int from = 0;
        while (from < entries.size()) {
            int to = endOfTransaction(entries, from);
            appendTransaction(entries.subList(from, to));
            from = to;
        }
    }

    private void appendTransaction(List<LogEntry> entries) throws IOException {
        LogEntry newest = entries.get(entries.size() - 1);
        change(transaction -> {
            checkEnd(transaction);
            boolean pending = deletePending(transaction, Math.max(MIN_DELETED, 2 * entries.size()));
            for (LogEntry entry : entries) {
                ByteBuffer key = entryCodec.key(entry.index());
                int bytes = entryCodec.valueBytes(entry);
                ByteBuffer value = environment.entries().reserve(transaction, key, bytes, PutFlags.MDB_APPEND);
                entryCodec.encode(entry, value);
            }
            LogPosition newLast = new LogPosition(newest.index(), newest.term());
            return put(
                    transaction, new StoredLog(base(), newLast, stored.terms().with(entries), pending));
        });
        endChecked = true;
    }

    /**
     * Deletes records whose damaged key sorts after the last entry, because LMDB would refuse to append before them.
     */
    private void checkEnd(Txn<ByteBuffer> transaction) {
        if (!endChecked) {
            try (Records records = records(transaction)) {
                records.deleteFrom(last().index() + 1);
            }
        }
    }

    private static int endOfTransaction(List<LogEntry> entries, int from) {
        long bytes = 0;
        int to = from;
        while (to < entries.size() && bytes < MAX_TRANSACTION_BYTES) {
            bytes += entries.get(to).cost();
            to++;
        }
        return to;
    }

    @Override
    protected void doTruncateSuffix(long from) throws IOException {
        LogPosition newLast = position(from - 1);
        truncate(from, transaction -> {
            try (Records records = records(transaction)) {
                records.deleteFrom(from);
            }
            Terms terms = stored.terms().before(from);
            return put(transaction, new StoredLog(base(), newLast, terms, stored.pending()));
        });
        if (smaller != null) {
            smaller.truncated(from);
        }
    }

    @Override
    protected void doTruncatePrefix(long through) throws IOException {
        LogPosition newBase = position(through);
        change(transaction -> put(transaction, new StoredLog(newBase, last(), stored.terms(), true)));
    }

    @Override
    protected void doReset(LogPosition newBase) throws IOException {
        truncate(0, transaction -> {
            environment.entries().drop(transaction);
            return put(transaction, StoredLog.empty(newBase));
        });
        dropSmaller();
    }

    @Override
    protected void doSync() throws IOException {
        // At HIGH every commit is already synced. But the data that existed when the log was opened may be unsynced,
        // whichever process wrote it. Opening does not sync that data: a failed open would be retried, and the
        // operating system could then falsely report a successful sync.
        if (!foundSynced || durability != Durability.HIGH) {
            syncEnvironment();
        }
    }

    private void syncEnvironment() throws IOException {
        if (!foundSynced) {
            // After a failed sync the operating system may cache a version of one of LMDB's two meta pages that it
            // never writes to disk. Two transactions rewrite both meta pages.
            for (int i = 0; i < 2; i++) {
                change(transaction -> put(transaction, stored));
            }
        }
        try {
            environment.sync();
            if (!foundSynced) {
                environment.syncDirectory();
                foundSynced = true;
            }
        } catch (IOException | RuntimeException | Error e) {
            markFailed(e);
            throw e;
        }
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) throws IOException {
        return new LogReader(environment, truncations).read(from, sink);
    }

    /** {@inheritDoc} The size includes the free pages of the data file, which LMDB reuses. */
    @Override
    public long sizeInBytes() {
        return environment.sizeInBytes();
    }

    /**
     * Deletes all compacted records. Then, if most of the data file is free space, copies the log to a smaller file.
     */
    @Override
    protected boolean doShrink() throws IOException {
        if (stored.pending()) {
            change(transaction -> {
                boolean more = deletePending(transaction, MAX_DELETED);
                return put(transaction, new StoredLog(base(), last(), stored.terms(), more));
            });
            return true;
        }
        return copyPiece();
    }

    private boolean copyPiece() throws IOException {
        SmallerFile copy = smaller;
        try {
            if (copy == null) {
                if (!SmallerFile.isWorthwhile(environment)) {
                    return false;
                }
                copy = new SmallerFile(environment);
                smaller = copy;
            }
            if (copy.copyPiece(stored)) {
                return true;
            }
        } catch (IOException e) {
            LOG.warn("can't shorten the file {}, keeping it as it is: {}", environment.file(), e.toString());
            dropSmaller();
            return false;
        }
        smaller = null;
        try {
            copy.takeOver();
        } catch (IOException | RuntimeException | Error e) {
            markFailed(e);
            throw e;
        }
        return false;
    }

    private void dropSmaller() {
        SmallerFile dropped = smaller;
        smaller = null;
        if (dropped != null) {
            try {
                dropped.close();
            } catch (IOException e) {
                LOG.warn("can't delete the unfinished shorter file; the next start will: {}", e.toString());
            }
        }
    }

    @Override
    protected void closeFiles() throws IOException {
        dropSmaller();
        environment.close();
    }

    /**
     * Returns the index and term of an entry, or of the base. The lookup happens before a change begins, so that an
     * unreadable entry is reported as damage and does not fail the store.
     */
    private LogPosition position(long index) throws IOException {
        if (index == base().index()) {
            return base();
        }
        return environment.read(transaction -> {
            try (Records records = records(transaction)) {
                return records.position(stored, index);
            }
        });
    }

    private Records records(Txn<ByteBuffer> transaction) {
        return new Records(environment, entryCodec, stored.terms(), transaction);
    }

    private StoredLog put(Txn<ByteBuffer> transaction, StoredLog log) {
        endsCodec.put(environment.meta(), transaction, log);
        return log;
    }

    /** Deletes some of the compacted records, and returns whether more remain. */
    private boolean deletePending(Txn<ByteBuffer> transaction, int most) {
        if (!stored.pending()) {
            return false;
        }
        try (Records records = records(transaction)) {
            return records.deleteThrough(base().index(), Math.min(most, MAX_DELETED), last().index());
        }
    }

    /**
     * Runs a change that removes entries, and notifies concurrent readers that may already have delivered those
     * entries.
     */
    private void truncate(long from, LmdbEnvironment.Work<StoredLog> work) throws IOException {
        Truncations.Mark mark = truncations.begin(from);
        try {
            change(work);
        } finally {
            truncations.end(mark);
        }
    }

    private void change(LmdbEnvironment.Work<StoredLog> work) throws IOException {
        try {
            stored = environment.write(work);
        } catch (IOException | RuntimeException | Error e) {
            markFailed(e);
            throw e;
        }
    }
}
