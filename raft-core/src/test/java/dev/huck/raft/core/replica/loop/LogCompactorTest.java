package dev.huck.raft.core.replica.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent.CompactionRequested;
import dev.huck.raft.core.consensus.RaftStateLoader;
import dev.huck.raft.core.testing.DelegatingLogStore;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.ManualEventThread;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class LogCompactorTest {
    private final CommandProcessingFixture shell = new CommandProcessingFixture();
    private final ManualEventThread thread = shell.manualThread;
    private final ProcessResources host =
            ProcessResources.of(shell.environment, Options.builder().build(), null);
    private final List<Object> steps = new ArrayList<>();
    private final LogStore store = new DelegatingLogStore(new MemoryLogStore()) {
        @Override
        public long sizeInBytes() {
            return spareFiles + (freesSpaceItself ? last().index() - base().index() : 0);
        }

        @Override
        public boolean shrink() {
            steps.add("shrink");
            spareFiles = Math.max(0, spareFiles - 1);
            return spareFiles > 0;
        }
    };
    private final LogWriter writer = LogWriterFixture.writer(host, store);
    private int spareFiles = 2;
    private boolean freesSpaceItself;

    LogCompactorTest() throws IOException {
        shell.boot();
        shell.commit("inc");
        shell.takeSnapshot();
        run();
    }

    private void run() {
        for (int round = 0; round < 10; round++) {
            thread.run();
            shell.files.run();
        }
    }

    /** Compacts the log of a core that believes its newest snapshot to end at the given index. */
    private void compact(boolean isUrgent, long snapshotIndex) {
        LogPosition snapshot = new LogPosition(snapshotIndex, shell.term);
        Raft raft = new RaftStateLoader(
                        1,
                        new HardState(shell.term, 0),
                        snapshot,
                        Configuration.EMPTY,
                        0,
                        snapshot,
                        ConsensusLimits.DEFAULT)
                .start(ConsensusLimits.DEFAULT, new SplittableRandom(1), 0);
        BatchExecutor loop = new BatchExecutor(thread, thread::execute);
        SnapshotCoordinator snapshots =
                new SnapshotCoordinator(host, 1, shell.snapshots, 1 << 20, shell.newServer(), steps::add, loop);
        new LogCompactor(raft, steps::add, loop, shell.newServer(), snapshots, writer)
                .compact(isUrgent, () -> steps.add("done"));
        run();
    }

    private void truncateLog() {
        List<LogEntry> entries = List.of(new LogEntry(1, 1, LogEntryCodec.noop(0)));
        writer.write(new RaftEffect.Persist(1, null, null, 0, entries, 1, false));
    }

    @Test
    void urgentCompactionFreesAllSpaceBeforeAndAfterItsSnapshot() {
        compact(true, 1);
        CompactionRequested all = new CompactionRequested(false);
        assertEquals(List.of(all, "shrink", "shrink", all, "shrink", "done"), steps);
        assertEquals(0, host.disk().logBytes());
    }

    @Test
    void storeThatFreedNoSpaceByItselfIsShrunk() {
        truncateLog();
        compact(false, 1);
        assertEquals(List.of(new CompactionRequested(true), "shrink", "shrink", "done"), steps);
    }

    @Test
    void storeThatFreedSpaceByItselfKeepsItsSpareFiles() {
        freesSpaceItself = true;
        truncateLog();
        compact(false, 1);
        assertEquals(List.of(new CompactionRequested(true), "done"), steps);
    }

    @Test
    void logIsKeptIfTheNewestSnapshotWasSetAside() throws IOException {
        compact(false, 2);
        shell.snapshots.discardBad(shell.snapshots.newest());
        compact(false, 1);
        assertEquals(List.of("done", "done"), steps);
    }
}
