package dev.huck.raft.core.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.host.Metrics;
import dev.huck.raft.core.memory.MemoryLogStore;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.storage.NodeFile;
import dev.huck.raft.core.storage.NodeRecord;
import dev.huck.raft.core.testing.NodeWorld;
import dev.huck.raft.core.testing.Spoiled;
import dev.huck.raft.core.testing.StepStage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests when the log is synced, using a manually advanced clock. */
class LogWriterTest {
    private final StepStage stage = new StepStage();
    private final List<Long> syncedAfterMillis = new ArrayList<>();
    private final List<Throwable> failures = new ArrayList<>();
    private final LogStore store = new Spoiled(new MemoryLogStore()) {
        @Override
        public void append(List<LogEntry> entries) throws IOException {
            if (isFull) {
                throw new IOException("planned");
            }
            slept += appendTakes;
            super.append(entries);
        }

        @Override
        public void sync() throws IOException {
            syncedAfterMillis.add(TimeUnit.NANOSECONDS.toMillis(stage.now()));
            super.sync();
        }
    };
    private final NodeWorld world = new NodeWorld(fresh -> store) {
        @Override
        public Stage stage(String name) {
            return stage;
        }

        @Override
        public long nanoTime() {
            return stage.now() + slept;
        }
    };
    private final Metrics metrics = new Metrics();
    /** The nanoseconds for which the simulated disk has blocked the log thread. */
    private long slept;

    private long appendTakes;
    private boolean isFull;
    private long written;
    private NodeFile file;

    private LogWriter writer(Durability level) throws IOException {
        NodeRecord record = new NodeRecord(
                7,
                "n",
                9,
                "host:1",
                new HardState(1, 9),
                new Incarnation(1, 2),
                true,
                true,
                false,
                Loss.NONE,
                NodeRecord.ALL,
                "boot",
                level,
                Map.of());
        file = NodeFile.open(world.disk());
        file.write(record);
        return new LogWriter(world, store, file, record, event -> {}, failures::add, metrics);
    }

    @AfterEach
    void close() throws IOException {
        file.close();
    }

    private void write(LogWriter writer) {
        written++;
        LogEntry entry = new LogEntry(written, 1, Entries.noop(0));
        writer.write(new Effect.Persist(written, null, null, 0, List.of(entry), 0, false));
        stage.run();
    }

    private void pass(long millis) {
        stage.pass(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @Test
    void atMediumWhatWasWrittenIsSyncedWithinASecondAndAtLowWithinTen() throws IOException {
        for (Durability level : List.of(Durability.MEDIUM, Durability.LOW)) {
            long wait = level == Durability.MEDIUM ? 1_000 : 10_000;
            LogWriter writer = writer(level);
            syncedAfterMillis.clear();
            long begun = TimeUnit.NANOSECONDS.toMillis(stage.now());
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
    void aLevelThatIsRaisedDoesNotWaitForTheSyncOfTheLowerOne() throws IOException {
        LogWriter writer = writer(Durability.LOW);
        write(writer);
        writer.durability(Durability.MEDIUM);
        write(writer);
        syncedAfterMillis.clear();
        pass(1_000);
        assertEquals(List.of(1_000L), syncedAfterMillis);
    }

    @Test
    void atHighAStoreThatSyncsWhileItAppendsShowsHowSlowTheDiskIs() throws IOException {
        LogWriter writer = writer(Durability.HIGH);
        write(writer);
        long before = metrics.syncs().nanos();
        appendTakes = TimeUnit.MILLISECONDS.toNanos(300);
        write(writer);
        assertEquals(appendTakes, metrics.syncs().nanos() - before);
        assertEquals(appendTakes, metrics.get("log_sync_nanos"));
        appendTakes = 0;
        write(writer);
        assertEquals(TimeUnit.MILLISECONDS.toNanos(300), metrics.syncs().nanos(), "each append counts once");
    }

    @Test
    void belowHighAppendingIsNoSync() throws IOException {
        LogWriter writer = writer(Durability.LOW);
        write(writer);
        long before = metrics.syncs().nanos();
        appendTakes = TimeUnit.MILLISECONDS.toNanos(300);
        write(writer);
        pass(10_000);
        assertEquals(before, metrics.syncs().nanos());
    }

    @Test
    void atLowAFullDiskCastsDoubtOnTheLastSecondsAlone() throws IOException {
        LogWriter writer = writer(Durability.LOW);
        write(writer);
        write(writer);
        pass(10_000);
        write(writer);
        isFull = true;
        write(writer);
        assertEquals(1, failures.size());
        assertEquals(2, file.record().trusted());
    }
}
