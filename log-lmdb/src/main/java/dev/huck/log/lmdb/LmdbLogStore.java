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
 * A log in an LMDB environment. Every change is one transaction, so a crash leaves the log before or after it. At
 * {@code HIGH} the transaction is synced when the change returns; below, {@link #sync} does it.
 *
 * <p>Compaction moves the base at once. Later changes delete the old records, some with each, so that none takes long;
 * until then nobody sees them.
 */
final class LmdbLogStore extends AbstractLogStore {
    private static final Logger LOG = LoggerFactory.getLogger(LmdbLogStore.class);

    // A transaction's changed pages are kept in memory until it commits.
    private static final long MAX_TRANSACTION_BYTES = 64 << 20;

    // Each change deletes at least this many old records, or twice as many as it adds, so that deletion catches up.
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

    // Both bounds in one object, so that nobody sees one from before a change and the other from after it.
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
     * @param mapSize initial address space in bytes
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

    /** A record with a damaged key may come after the last entry, and LMDB would refuse to append before it. */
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
        // At HIGH every completed change was synced by its commit, and a failed one has failed the store. But what
        // was found when the log was opened may not be synced, no matter which process wrote it and at which level.
        // Opening does not sync it: a failed opening is retried, and the next one would be told that all is well.
        if (!foundSynced || durability != Durability.HIGH) {
            syncEnvironment();
        }
    }

    private void syncEnvironment() throws IOException {
        if (!foundSynced) {
            // After a failed sync the operating system may show one of LMDB's two meta pages differently from what is
            // on disk, and never write it. Two transactions rewrite both.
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

    /** {@inheritDoc} This includes free pages of LMDB's file, which it reuses. */
    @Override
    public long sizeInBytes() {
        return environment.sizeInBytes();
    }

    /** Deletes all records that were compacted away. Then, if most of the file is free, writes a shorter one. */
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
     * The position of an entry in the log, or of the base. This is looked up before a change begins: an unreadable one
     * is damage, and does not fail the store.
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

    /** Deletes some of the records below the base; returns whether there are more. */
    private boolean deletePending(Txn<ByteBuffer> transaction, int most) {
        if (!stored.pending()) {
            return false;
        }
        try (Records records = records(transaction)) {
            return records.deleteThrough(base().index(), Math.min(most, MAX_DELETED), last().index());
        }
    }

    /** A change that drops entries which a read may have delivered. */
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
