package dev.huck.raft.core.replica.recovery;

import static dev.huck.raft.core.replica.recovery.StartupFixtures.TRUNCATED_LOG;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.lastRun;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.log;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.open;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.world;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.testing.CorruptEntriesLogStore;
import dev.huck.raft.core.testing.DelegatingLogStore;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests starts at which one failure of the disk meets another: damage, a failed sync or a full disk. */
class RepeatedLogFailureTest {
    private static final NodeRecord MEMBER = lastRun(Durability.HIGH, true);

    private static StartupLogRecovery recover(NodeTestEnvironment world) throws IOException {
        StartupLogRecovery log = open(world);
        NodeStartup.recover(log, null, ConsensusLimits.DEFAULT);
        return log;
    }

    /** Writes a salvaged tail of term 1 with the given intact entries. */
    private static void salvage(NodeTestEnvironment world, long before, long last, long... intact) throws IOException {
        LogPosition start = before == 0 ? LogPosition.START : new LogPosition(before, 1);
        try (SalvagedTailFile.Writer tail =
                new SalvagedTailFile.Writer(world.disk(), start, new LogPosition(last, 1))) {
            for (long index : intact) {
                tail.add(new LogEntry(index, 1, LogEntryCodec.noop(index)));
            }
            tail.publish();
        }
    }

    /** Returns a log in which the first entry is damaged, however often it is truncated. */
    private static LogStore alwaysDamaged(MemoryLogStore store) {
        return new DelegatingLogStore(store) {
            @Override
            public long read(long from, Predicate<LogEntry> sink) throws IOException {
                throw new CorruptLogException("log: entry " + from + ": checksum", from);
            }
        };
    }

    @Test
    void logThatIsStillDamagedAfterItsTruncationIsSetAside() throws IOException {
        NodeTestEnvironment world = world(MEMBER, () -> alwaysDamaged(log(3)), MemoryLogStore::new);
        StartupLogRecovery log = recover(world);
        assertEquals(
                List.of(NodeEvent.LogDamaged.class, NodeEvent.LogSetAside.class),
                log.events().stream().map(Object::getClass).toList());
        assertEquals(DataLossCause.CORRUPTION, log.record().loss());
    }

    @Test
    void damagedReplacementLogIsNotTruncated() throws IOException {
        NodeTestEnvironment world = world(MEMBER.withFounded(false), TRUNCATED_LOG, () -> alwaysDamaged(log(0)));
        assertThrows(CorruptLogException.class, () -> recover(world));
        assertFalse(SalvagedTailFile.existsIn(world.disk()));
    }

    @Test
    void damagedLogOfANodeThatIsAlreadyFetchingEverythingAgainIsSetAside() throws IOException {
        NodeTestEnvironment world = world(
                MEMBER.withLoss(DataLossCause.CORRUPTION),
                () -> new CorruptEntriesLogStore(log(9), 5L),
                MemoryLogStore::new);
        StartupLogRecovery log = recover(world);
        assertEquals(1, world.setAside.size());
        assertNull(log.salvagedTail());
    }

    @Test
    void nodeWithoutPeersDoesNotSetItsLogAside() throws IOException {
        NodeRecord alone = MEMBER.withSeen(Map.of());
        NodeTestEnvironment world = world(alone, TRUNCATED_LOG);
        assertThrows(HuckException.StorageFailed.class, () -> open(world));
        assertEquals(List.of(), world.setAside);
        assertEquals(alone, world.record());
    }

    @Test
    void salvagedTailThatTheLogContradictsIsDropped() throws IOException {
        NodeTestEnvironment world = world(MEMBER, () -> new CorruptEntriesLogStore(log(7), 3L));
        // A later leader has replaced the entries of term 2 with its entries of term 1 (Raft, figure 8).
        try (SalvagedTailFile.Writer tail =
                new SalvagedTailFile.Writer(world.disk(), new LogPosition(5, 2), new LogPosition(9, 2))) {
            tail.publish();
        }
        SalvagedTail tail = recover(world).salvagedTail().salvagedTail();
        assertEquals(new LogPosition(7, 1), tail.last());
        assertEquals(1, tail.lostCount());
    }

    /** The first limit is reached among the log's entries, and the second among those of the earlier salvaged tail. */
    @ParameterizedTest
    @ValueSource(ints = {100, 200})
    void diskThatFillsUpWhileEntriesAreSalvagedLosesNothing(int freeBytes) throws IOException {
        NodeTestEnvironment world = world(MEMBER, () -> new CorruptEntriesLogStore(log(5), 2L));
        salvage(world, 5, 12, 7, 8, 9, 10, 11, 12);
        StartupLogRecovery log = open(world);
        world.disk.maxFileBytes = freeBytes;

        IOException full =
                assertThrows(IOException.class, () -> NodeStartup.recover(log, null, ConsensusLimits.DEFAULT));

        assertEquals("No space left on device", full.getMessage());
        assertEquals(new LogPosition(5, 1), log.store().last());
        assertEquals(6, SalvagedTailFile.open(world.disk()).read(7, 10_000).size());
    }

    private static NodeRecord afterFailedSync(NodeRecord before) throws IOException {
        StartupLogRecovery log = open(world(before, () -> new DelegatingLogStore(log(0)) {
            @Override
            public void sync() throws IOException {
                throw new IOException("planned");
            }
        }));
        assertThrows(IOException.class, log::sync);
        return log.record();
    }

    @Test
    void failedSyncDoesNotHideAnEarlierCorruption() throws IOException {
        NodeRecord corrupted = MEMBER.withLoss(DataLossCause.CORRUPTION);
        assertEquals(corrupted.withTrusted(NodeRecord.NOTHING), afterFailedSync(corrupted));
    }

    @Test
    void failedSyncIsNoLossForANodeThatNeverHadEntries() throws IOException {
        assertEquals(MEMBER.withFounded(false), afterFailedSync(MEMBER.withFounded(false)));
    }

    private static StartupLogRecovery rewrite(NodeTestEnvironment world) throws IOException {
        StartupLogRecovery log = open(world);
        log.rewrite(null);
        return log;
    }

    @Test
    void emptyLogIsRewrittenWithoutASalvagedTail() throws IOException {
        NodeTestEnvironment world = world(MEMBER, MemoryLogStore::new);
        world.disk.maxFileBytes = 0;
        assertEquals(LogPosition.START, rewrite(world).store().last());
    }

    @Test
    void rewriteKeepsTheSalvagedEntriesAfterALostEntry() throws IOException {
        NodeTestEnvironment world = world(MEMBER, () -> log(4));
        salvage(world, 4, 7, 6, 7);
        StartupLogRecovery log = rewrite(world);
        assertEquals(new LogPosition(4, 1), log.store().last());
        assertEquals(1, log.salvagedTail().salvagedTail().lostCount());
        assertEquals(2, log.salvagedTail().read(6, 1_000).size());
    }

    @Test
    void rewriteDoesNotTakeTheEndOfTheLogForACopyOfAllOfIt() throws IOException {
        NodeTestEnvironment world = world(MEMBER, () -> log(4));
        salvage(world, 2, 5, 3, 4, 5);
        StartupLogRecovery log = rewrite(world);
        assertEquals(5, log.store().read(1, entry -> true));
        assertNull(log.salvagedTail());
    }

    @Test
    void rewriteKeepsEntriesThatWereAppendedAfterAnEarlierCopy() throws IOException {
        NodeTestEnvironment world = world(MEMBER, () -> log(5));
        salvage(world, 0, 3, 1, 2, 3);
        StartupLogRecovery log = rewrite(world);
        assertEquals(5, log.store().read(1, entry -> true));
        assertNull(log.salvagedTail());
    }
}
