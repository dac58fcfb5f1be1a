package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.replica.recovery.StartupLogRecovery;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.disk.ReplicaDiskUsage;
import dev.huck.runtime.disk.SlowSyncJfrEvent;
import dev.huck.runtime.env.BatchingQueue;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.env.StallTimer;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes all durable state (identity, term and vote, and the log) in the order in which the consensus core requested
 * it. Queued writes are combined and synced once. After a failed write or sync, no further write is reported as
 * durable.
 */
public final class LogWriter {
    private static final Logger LOG = EngineLogger.of(LogWriter.class);
    private static final long MEDIUM_SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * The sync interval at durability LOW. It limits how many entries are in doubt after a failed write, and tells the
     * store which files it may delete. The operating system writes back about as often by itself.
     */
    private static final long LOW_SYNC_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_TASKS_PER_BATCH = 1024;

    /** About what a log store adds to an entry. */
    private static final long RECORD_OVERHEAD_BYTES = 40;

    private final NodeEnvironment environment;
    private final NodeMetrics metrics;
    private final ReplicaDiskUsage usage;
    private final LogStore store;
    private final NodeFile file;
    private final Consumer<RaftEvent> events;
    private final Consumer<Throwable> failed;
    private final EventThread thread;
    private final BatchingQueue<WriterTask> mailbox;
    private final StallTimer stallTimer = new StallTimer();
    private final String bootId;
    private NodeRecord record;
    private Durability durability;
    private boolean stopped;
    /** The timer of the next sync at a durability below HIGH; null if nothing was written since the last sync. */
    private EventThread.@Nullable Timer nextSync;

    private long written;
    /** Index of the last entry that is known to be on disk. */
    private long synced;

    /**
     * The time spent appending since the last sync, measured at durability HIGH, where a store may sync while it
     * appends.
     */
    private long appendNanos;

    /** The entries that the current batch has to append, combined from consecutive writes. */
    private final List<LogEntry> entries = new ArrayList<>();

    /** The sequence number of the last write in the current batch; 0 if there is none. */
    private long sequence;

    private boolean mustSync;

    /** Whether the last compaction has left the store as large as before. */
    private boolean holdsCompactedSpace;

    /** A task for the log thread. It returns a callback to run after the whole batch has succeeded. */
    @FunctionalInterface
    private interface WriterTask {
        Runnable run() throws IOException;
    }

    /** An operation on the log store that runs in order with the writes. */
    @FunctionalInterface
    interface StoreTask {
        void run(LogStore store) throws IOException;
    }

    LogWriter(
            ProcessResources host,
            LogStore store,
            NodeFile file,
            NodeRecord record,
            Consumer<RaftEvent> events,
            Consumer<Throwable> failed) {
        this.usage = host.disk();
        usage.setLogBytes(store.sizeInBytes());
        this.environment = host.environment();
        this.metrics = host.metrics();
        this.store = store;
        this.file = file;
        this.record = record;
        this.synced = store.last().index();
        this.durability = record.lastDurability();
        this.bootId = environment.bootId();
        this.events = events;
        this.failed = failed;
        this.thread = environment.newThread("log");
        thread.enableDeferring();
        this.mailbox = new BatchingQueue<>(thread, MAX_TASKS_PER_BATCH, this::runBatch);
    }

    private void post(WriterTask work) {
        stallTimer.added(environment.nanoTime());
        mailbox.post(work);
    }

    private void postAfterWrites(WriterTask work) {
        post(() -> {
            append();
            return work.run();
        });
    }

    /** Returns how long the disk has made no progress; 0 if no task is pending. Thread-safe. */
    long stalledNanos() {
        return stallTimer.stalledNanos(environment.nanoTime());
    }

    void write(RaftEffect.Persist persist) {
        post(() -> {
            sequence = persist.sequence();
            mustSync |= persist.mustSync();
            apply(persist);
            return () -> {};
        });
    }

    void read(RaftEffect.ReadEntries read) {
        postAfterWrites(() -> readEntries(read));
    }

    public void changeRecord(UnaryOperator<NodeRecord> change) {
        changeRecord(change, () -> {});
    }

    /** Changes the node's record, and runs a task on the log thread once the change is on disk. */
    public void changeRecord(UnaryOperator<NodeRecord> change, Runnable after) {
        postAfterWrites(() -> {
            record = change.apply(record);
            file.write(record);
            return after;
        });
    }

    void run(StoreTask task, Runnable after) {
        postAfterWrites(() -> {
            task.run(store);
            return after;
        });
    }

    /** Runs a task on the log thread once all earlier writes are done. The task neither splits nor delays their batch. */
    void runAfterBatch(Runnable task) {
        post(() -> task);
    }

    /** A store that has freed no space by itself is asked to. Otherwise it keeps its spare files for reuse. */
    void releaseSpace(boolean isUrgent, Runnable then) {
        postAfterWrites(() -> {
            boolean hasMore = (isUrgent || holdsCompactedSpace) && store.shrink();
            usage.setLogBytes(store.sizeInBytes());
            return hasMore ? () -> releaseSpace(true, then) : then;
        });
    }

    /**
     * Sets the durability level for subsequent writes. Earlier writes are synced first, so that the new level does not
     * apply to them.
     */
    void setDurability(Durability level) {
        postAfterWrites(() -> {
            changeDurability(level);
            return () -> {};
        });
    }

    /** Syncs all earlier writes, then runs a task on the log thread. */
    void sync(Runnable after) {
        postAfterWrites(() -> {
            sync();
            return after;
        });
    }

    /** Syncs all earlier writes, then records that this node has finished recovering. */
    void endRecovery() {
        postAfterWrites(() -> {
            sync();
            record = record.withLoss(DataLossCause.NONE).withBootId(bootId);
            file.write(record);
            return () -> events.accept(new RaftEvent.Recovered());
        });
    }

    /** Syncs, records a clean shutdown and closes the files. Then runs a task on the log thread. */
    void close(Runnable after) {
        thread.execute(() -> {
            if (!stopped) {
                stopped = true;
                try {
                    sync();
                    file.write(record.withClean(true));
                } catch (Throwable e) {
                    fail(e);
                }
            }
            closeStoreAndFile();
            after.run();
            thread.close();
        });
    }

    /** Closes the log store and the node file. If closing one fails, the other is still closed. */
    private void closeStoreAndFile() {
        for (AutoCloseable each : List.of(store, file)) {
            try {
                each.close();
            } catch (Exception e) {
                failed.accept(e);
            }
        }
    }

    private void runBatch(List<WriterTask> batch) {
        if (stopped) {
            return;
        }
        List<Runnable> after = new ArrayList<>();
        try {
            sequence = 0;
            mustSync = false;
            for (WriterTask work : batch) {
                after.add(work.run());
            }
            append();
            if (sequence > 0) {
                markLogNonEmpty();
                persisted();
            }
        } catch (Throwable e) {
            // An Error is fatal too: the data was not written, so no later write may count as durable.
            fail(e);
            return;
        }
        stallTimer.done(batch.size(), environment.nanoTime());
        after.forEach(Runnable::run);
    }

    private void changeDurability(Durability level) throws IOException {
        if (level != durability) {
            sync();
            if (nextSync != null) {
                nextSync.cancel(); // The scheduled sync may be later than the new level allows.
                nextSync = null;
            }
            record = record.withLastDurability(level);
            file.write(record);
            durability = level;
        }
    }

    /**
     * Stops the node after a failed write or sync. Unsynced data may be lost although the operating system still
     * returns it at the next start, so the failure is recorded for that start, if possible. At a durability below HIGH,
     * such data was already acknowledged.
     */
    private void fail(Throwable cause) {
        stopped = true;
        if (cause instanceof CorruptLogException damage) {
            failDamaged(damage);
            return;
        }
        boolean failedIo =
                cause instanceof IOException || cause instanceof UncheckedIOException || cause instanceof HuckException;
        if (failedIo) {
            boolean mayHaveLostAcknowledged = durability != Durability.HIGH && record.loss() == DataLossCause.NONE;
            try {
                file.write(record.withTrusted(synced)
                        .withLoss(mayHaveLostAcknowledged ? DataLossCause.POWER : record.loss()));
            } catch (IOException | RuntimeException e) {
                LOG.error(
                        "could not record that a write failed ({}): this node's last writes may not be on disk. If the disk is"
                                + " failing, replace it, and let the node rejoin with an empty directory",
                        e.getMessage());
            }
        }
        failed.accept(cause);
    }

    /**
     * Stops the node because a durable entry can't be read. The next start checks the whole log; see
     * {@link StartupLogRecovery}.
     */
    private void failDamaged(CorruptLogException damage) {
        failed.accept(new HuckException.StorageFailed(
                "ERR the log is damaged (" + damage.getMessage()
                        + "): start this node again; if the log is still damaged then, the node gets everything again from a leader",
                damage));
    }

    /**
     * Records that the log has had an entry, so that a later start treats an empty log as data loss and not as a new
     * node.
     */
    private void markLogNonEmpty() throws IOException {
        if (!record.founded() && store.last().index() > 0) {
            sync();
            record = record.withFounded(true);
            file.write(record);
        }
    }

    /**
     * Applies the parts of a write in the order that {@link RaftEffect.Persist} specifies. Entries of consecutive writes
     * are combined.
     */
    private void apply(RaftEffect.Persist persist) throws IOException {
        HardState hardState = persist.hardState();
        LogPosition reset = persist.reset();
        if (hardState != null || reset != null || persist.truncateFrom() > 0) {
            append();
        }
        if (hardState != null) {
            record = record.withHardState(hardState);
            file.write(record);
        }
        if (reset != null) {
            synced = Math.min(synced, reset.index());
            store.reset(reset);
            usage.setLogBytes(store.sizeInBytes());
        }
        if (persist.truncateFrom() > 0) {
            synced = Math.min(synced, persist.truncateFrom() - 1);
            store.truncateSuffix(persist.truncateFrom());
        }
        entries.addAll(persist.entries());
        if (persist.compactThrough() > 0) {
            append();
            long before = store.sizeInBytes();
            store.truncatePrefix(persist.compactThrough());
            long after = store.sizeInBytes();
            holdsCompactedSpace = after >= before;
            usage.setLogBytes(after);
        }
    }

    private void sync() throws IOException {
        long from = environment.nanoTime();
        store.sync();
        synced = store.last().index();
        long took = appendNanos + environment.nanoTime() - from;
        appendNanos = 0;
        metrics.add("log_syncs", 1);
        metrics.add("log_sync_nanos", took);
        metrics.syncs().add(took);
        SlowSyncJfrEvent.record(took);
    }

    private void append() throws IOException {
        if (!entries.isEmpty()) {
            metrics.add("log_entries_written", entries.size());
            long bytes = 0;
            for (LogEntry entry : entries) {
                bytes += entry.payload().length;
            }
            metrics.add("log_bytes_written", bytes);
            usage.onLogGrown(bytes + RECORD_OVERHEAD_BYTES * entries.size());
            long from = environment.nanoTime();
            store.append(List.copyOf(entries));
            if (durability == Durability.HIGH) {
                appendNanos += environment.nanoTime() - from;
            }
            entries.clear();
        }
    }

    private void persisted() throws IOException {
        written = sequence;
        if (mustSync || durability == Durability.HIGH) {
            sync();
            events.accept(new RaftEvent.Synced(sequence));
        } else if (nextSync == null) {
            long within = durability == Durability.MEDIUM ? MEDIUM_SYNC_NANOS : LOW_SYNC_NANOS;
            nextSync = thread.schedule(within, this::runScheduledSync);
        }
        events.accept(new RaftEvent.Persisted(sequence));
    }

    private void runScheduledSync() {
        nextSync = null;
        if (stopped) {
            return;
        }
        try {
            sync();
            events.accept(new RaftEvent.Synced(written));
        } catch (Throwable e) {
            fail(e);
        }
    }

    private Runnable readEntries(RaftEffect.ReadEntries read) throws IOException {
        List<LogEntry> found = new ArrayList<>();
        long[] bytes = new long[1];
        long from = read.from();
        if (from > store.base().index()) {
            store.read(from, entry -> {
                found.add(entry);
                bytes[0] += entry.cost();
                return bytes[0] < read.maxBytes();
            });
        }
        return () -> events.accept(new RaftEvent.EntriesRead(read.token(), found));
    }
}
