package dev.huck.log.lmdb;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.AbstractLogStore;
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
    private static final int MIN_DELETIONS_PER_APPEND = 512;
    private static final int MAX_DELETIONS_PER_TRANSACTION = 5_000;

    private final LmdbEnvironment environment;
    private final Durability durability;
    private final LmdbEntryCodec entryCodec;
    private final LmdbLogBoundsCodec boundsCodec;
    private final ConcurrentLogTruncationTracker truncations = new ConcurrentLogTruncationTracker();

    private boolean recoveredDataSynced;
    private @Nullable LmdbDataFileShrinker shrinker;
    private boolean endChecked;

    // Both bounds are in one object, so that a reader never sees an old base together with a new last entry.
    private volatile LmdbLogState stored;

    private LmdbLogStore(
            LogDirectory directoryLock, LmdbEnvironment environment, Durability durability, LmdbLogState stored) {
        super(environment.file(), directoryLock);
        this.environment = environment;
        this.durability = durability;
        this.entryCodec = new LmdbEntryCodec(environment.file());
        this.boundsCodec = new LmdbLogBoundsCodec(environment.file());
        this.stored = stored;
    }

    /**
     * Opens or creates a log.
     *
     * @param mapSize the initial size of the memory map in bytes
     */
    static LogStore open(Path directory, LmdbDiskOperations disk, Durability durability, long mapSize)
            throws IOException {
        Path real = LogDirectory.make(directory);
        LogDirectory.checkUsable(
                real,
                LogDirectory.LOCK,
                LmdbEnvironment.DATA_FILE,
                LmdbEnvironment.LOCK_FILE,
                LmdbLastTransactionFile.FILE);
        LmdbLastTransactionFile.create(real);
        return lockAndOpen(real, lock -> {
            LmdbLibraryLoader.prepare(real);
            LmdbDataFileShrinker.deleteLeftovers(real);
            LmdbDataFileRepair.repairIfDamaged(real, disk, mapSize);
            return open(lock, LmdbEnvironment.open(real, disk, durability, mapSize), durability);
        });
    }

    static LogStore open(LogDirectory lock, LmdbEnvironment environment, Durability durability) throws IOException {
        try {
            LmdbLogState stored = LmdbLogState.loadOrCreate(environment);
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
            deleteRecordsBeyondEnd(transaction);
            boolean pending =
                    deleteCompactedRecords(transaction, Math.max(MIN_DELETIONS_PER_APPEND, 2 * entries.size()));
            for (LogEntry entry : entries) {
                ByteBuffer key = entryCodec.key(entry.index());
                int bytes = entryCodec.valueBytes(entry);
                ByteBuffer value = environment.entries().reserve(transaction, key, bytes, PutFlags.MDB_APPEND);
                entryCodec.encode(entry, value);
            }
            LogPosition newLast = new LogPosition(newest.index(), newest.term());
            return put(
                    transaction,
                    new LmdbLogState(base(), newLast, stored.terms().with(entries), pending));
        });
        endChecked = true;
    }

    /**
     * Deletes records whose damaged key sorts after the last entry, because LMDB would refuse to append before them.
     */
    private void deleteRecordsBeyondEnd(Txn<ByteBuffer> transaction) {
        if (!endChecked) {
            try (LmdbEntryCursor records = records(transaction)) {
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
            try (LmdbEntryCursor records = records(transaction)) {
                records.deleteFrom(from);
            }
            TermHistory terms = stored.terms().truncatedFrom(from);
            return put(transaction, new LmdbLogState(base(), newLast, terms, stored.hasCompactedRecords()));
        });
        if (shrinker != null) {
            shrinker.onSuffixTruncated(from);
        }
    }

    @Override
    protected void doTruncatePrefix(long through) throws IOException {
        LogPosition newBase = position(through);
        change(transaction -> put(transaction, new LmdbLogState(newBase, last(), stored.terms(), true)));
    }

    @Override
    protected void doReset(LogPosition newBase) throws IOException {
        truncate(0, transaction -> {
            environment.entries().drop(transaction);
            return put(transaction, LmdbLogState.empty(newBase));
        });
        abortShrinking();
    }

    @Override
    protected void doSync() throws IOException {
        // At HIGH every commit is already synced. But the data that existed when the log was opened may be unsynced,
        // whichever process wrote it. Opening does not sync that data: a failed open would be retried, and the
        // operating system could then falsely report a successful sync.
        if (!recoveredDataSynced || durability != Durability.HIGH) {
            syncEnvironment();
        }
    }

    private void syncEnvironment() throws IOException {
        if (!recoveredDataSynced) {
            // After a failed sync the operating system may cache a version of one of LMDB's two meta pages that it
            // never writes to disk. Two transactions rewrite both meta pages.
            for (int i = 0; i < 2; i++) {
                change(transaction -> put(transaction, stored));
            }
        }
        try {
            environment.sync();
            if (!recoveredDataSynced) {
                environment.syncDirectory();
                recoveredDataSynced = true;
            }
        } catch (IOException | RuntimeException | Error e) {
            markFailed(e);
            throw e;
        }
    }

    @Override
    public long read(long from, Predicate<LogEntry> sink) throws IOException {
        return new LmdbLogReader(environment, truncations).read(from, sink);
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
        if (stored.hasCompactedRecords()) {
            change(transaction -> {
                boolean more = deleteCompactedRecords(transaction, MAX_DELETIONS_PER_TRANSACTION);
                return put(transaction, new LmdbLogState(base(), last(), stored.terms(), more));
            });
            return true;
        }
        return copyNextChunk();
    }

    private boolean copyNextChunk() throws IOException {
        LmdbDataFileShrinker copy = shrinker;
        try {
            if (copy == null) {
                if (!LmdbDataFileShrinker.isWorthwhile(environment)) {
                    return false;
                }
                copy = new LmdbDataFileShrinker(environment);
                shrinker = copy;
            }
            if (copy.copyChunk(stored)) {
                return true;
            }
        } catch (IOException e) {
            LOG.warn("can't shorten the file {}, keeping it as it is: {}", environment.file(), e.toString());
            abortShrinking();
            return false;
        }
        shrinker = null;
        try {
            copy.replaceOriginal();
        } catch (IOException | RuntimeException | Error e) {
            markFailed(e);
            throw e;
        }
        return false;
    }

    private void abortShrinking() {
        LmdbDataFileShrinker dropped = shrinker;
        shrinker = null;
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
        abortShrinking();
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
            try (LmdbEntryCursor records = records(transaction)) {
                return records.position(stored, index);
            }
        });
    }

    private LmdbEntryCursor records(Txn<ByteBuffer> transaction) {
        return new LmdbEntryCursor(environment, entryCodec, stored.terms(), transaction);
    }

    private LmdbLogState put(Txn<ByteBuffer> transaction, LmdbLogState log) {
        boundsCodec.put(environment.meta(), transaction, log);
        return log;
    }

    /** Deletes some of the compacted records, and returns whether more remain. */
    private boolean deleteCompactedRecords(Txn<ByteBuffer> transaction, int maxCount) {
        if (!stored.hasCompactedRecords()) {
            return false;
        }
        try (LmdbEntryCursor records = records(transaction)) {
            return records.deleteThrough(
                    base().index(), Math.min(maxCount, MAX_DELETIONS_PER_TRANSACTION), last().index());
        }
    }

    /**
     * Runs a change that removes entries, and notifies concurrent readers that may already have delivered those
     * entries.
     */
    private void truncate(long from, LmdbEnvironment.TransactionBody<LmdbLogState> work) throws IOException {
        ConcurrentLogTruncationTracker.TruncationNode mark = truncations.begin(from);
        try {
            change(work);
        } finally {
            truncations.end(mark);
        }
    }

    private void change(LmdbEnvironment.TransactionBody<LmdbLogState> work) throws IOException {
        try {
            stored = environment.write(work);
        } catch (IOException | RuntimeException | Error e) {
            markFailed(e);
            throw e;
        }
    }
}
