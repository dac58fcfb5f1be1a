package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.raft.core.testing.DelegatingLogStore;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.metrics.NodeMetrics;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.testing.ManualEventThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests when the log is synced, using a manually advanced clock. */
class LogWriterTest {
    private final ManualEventThread thread = new ManualEventThread();
    private final List<Long> syncedAfterMillis = new ArrayList<>();
    private final List<RaftEvent> events = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final LogStore store = new DelegatingLogStore(new MemoryLogStore()) {
        @Override
        public void append(List<LogEntry> entries) throws IOException {
            if (appendFailure instanceof IOException failure) {
                throw failure;
            } else if (appendFailure instanceof RuntimeException failure) {
                throw failure;
            }
            diskBusyNanos += appendNanos;
            super.append(entries);
        }

        @Override
        public void sync() throws IOException {
            syncedAfterMillis.add(TimeUnit.NANOSECONDS.toMillis(thread.now()));
            super.sync();
        }
    };
    private final NodeTestEnvironment world = new NodeTestEnvironment(fresh -> store) {
        @Override
        public EventThread newThread(String name) {
            return thread;
        }

        @Override
        public long nanoTime() {
            return thread.now() + diskBusyNanos;
        }
    };
    /** The nanoseconds for which the simulated disk has blocked the log thread. */
    private long diskBusyNanos;

    private long appendNanos;
    private Exception appendFailure;
    private long written;
    private NodeFile file;
    private NodeMetrics metrics;

    private LogWriter writer(Durability level) throws IOException {
        NodeRecord record = LogWriterFixture.record(level);
        file = NodeFile.open(world.disk());
        file.write(record);
        ProcessResources host = ProcessResources.of(world, Options.builder().build(), null);
        metrics = host.metrics();
        return new LogWriter(host, store, file, record, events::add, failures::add);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    private void write(LogWriter writer) {
        written++;
        LogEntry entry = new LogEntry(written, 1, LogEntryCodec.noop(0));
        writer.write(new RaftEffect.Persist(written, null, null, 0, List.of(entry), 0, false));
        thread.run();
    }

    private void pass(long millis) {
        thread.advanceTime(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void writesAreSyncedWithinOneSecondAtMediumAndTenSecondsAtLow() throws IOException {
        for (Durability level : List.of(Durability.MEDIUM, Durability.LOW)) {
            long wait = level == Durability.MEDIUM ? 1_000 : 10_000;
            LogWriter writer = writer(level);
            syncedAfterMillis.clear();
            long begun = TimeUnit.NANOSECONDS.toMillis(thread.now());
            write(writer);
            pass(wait / 2);
            write(writer);
            pass(wait / 2 - 1);
            assertEquals(List.of(), syncedAfterMillis);
            pass(1);
            pass(10 * wait);
            assertEquals(List.of(begun + wait), syncedAfterMillis, "and not again while nothing is written");
        }
    }

    @Test
    void raisingDurabilityReplacesTheSyncTimerOfTheLowerLevel() throws IOException {
        LogWriter writer = writer(Durability.LOW);
        write(writer);
        writer.setDurability(Durability.MEDIUM);
        write(writer);
        syncedAfterMillis.clear();
        pass(1_000);
        assertEquals(List.of(1_000L), syncedAfterMillis);
    }

    @Test
    void appendTimeCountsAsSyncTimeAtDurabilityHigh() throws IOException {
        LogWriter writer = writer(Durability.HIGH);
        write(writer);
        long before = metrics.syncs().nanos();
        appendNanos = TimeUnit.MILLISECONDS.toNanos(300);
        write(writer);
        assertEquals(appendNanos, metrics.syncs().nanos() - before);
        assertEquals(appendNanos, metrics.get("log_sync_nanos"));
        appendNanos = 0;
        write(writer);
        assertEquals(TimeUnit.MILLISECONDS.toNanos(300), metrics.syncs().nanos(), "each append counts once");
    }

    @Test
    void appendTimeDoesNotCountAsSyncTimeBelowDurabilityHigh() throws IOException {
        LogWriter writer = writer(Durability.LOW);
        write(writer);
        long before = metrics.syncs().nanos();
        appendNanos = TimeUnit.MILLISECONDS.toNanos(300);
        write(writer);
        pass(10_000);
        assertEquals(before, metrics.syncs().nanos());
    }

    @Test
    void fullDiskAtDurabilityLowLeavesOnlyUnsyncedEntriesUntrusted() throws IOException {
        LogWriter writer = writer(Durability.LOW);
        write(writer);
        write(writer);
        pass(10_000);
        write(writer);
        appendFailure = new IOException("planned");
        write(writer);
        assertEquals(1, failures.size());
        assertEquals(2, file.record().trusted());
    }

    static List<Arguments> appendFailures() {
        return List.of(
                Arguments.of(new UncheckedIOException(new IOException("planned")), DataLossCause.POWER),
                Arguments.of(new HuckException.StorageFailed("ERR planned", null), DataLossCause.POWER),
                Arguments.of(new IllegalStateException("planned"), DataLossCause.NONE));
    }

    @ParameterizedTest
    @MethodSource("appendFailures")
    void onlyAFailureOfTheDiskIsRecordedAsAPossibleLoss(Exception failure, DataLossCause recorded) throws IOException {
        LogWriter writer = writer(Durability.LOW);
        appendFailure = failure;
        write(writer);
        assertEquals(List.of(failure), failures);
        assertEquals(recorded, file.record().loss());
    }

    @Test
    void scheduledSyncIsSkippedAfterAFailedWrite() throws IOException {
        LogWriter writer = writer(Durability.MEDIUM);
        write(writer);
        appendFailure = new IOException("planned");
        write(writer);
        pass(1_000);
        assertEquals(List.of(), syncedAfterMillis);
        assertEquals(List.of(new RaftEvent.Persisted(1)), events);
    }

    @Test
    void readOfCompactedEntriesReturnsNone() throws IOException {
        LogWriter writer = writer(Durability.HIGH);
        write(writer);
        write(writer);
        writer.write(new RaftEffect.Persist(3, null, null, 0, List.of(), 1, false));
        writer.read(new RaftEffect.ReadEntries(7, 1, 1 << 20));
        thread.run();
        assertEquals(new RaftEvent.EntriesRead(7, List.of()), events.get(events.size() - 1));
    }
}
