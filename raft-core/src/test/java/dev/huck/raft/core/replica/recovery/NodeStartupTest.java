package dev.huck.raft.core.replica.recovery;

import static dev.huck.raft.core.replica.recovery.StartupFixtures.TRUNCATED_LOG;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.lastRun;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.log;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.open;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.record;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.snapshot;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.world;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.testing.CorruptEntriesLogStore;
import dev.huck.raft.core.testing.DelegatingLogStore;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.ConsensusLimits;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.disk.FileSystemDisk;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.entry.SalvagedTail;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.memorylog.MemoryLogStoreProvider;
import dev.huck.runtime.storage.CorruptNodeFileException;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStartupTest {
    @TempDir
    Path directory;

    @Test
    void termOfNewerSnapshotIsAdoptedAndVoteIsCleared() throws IOException {
        try (FileSystemDisk disk = new FileSystemDisk(directory);
                NodeFile file = NodeFile.open(disk)) {
            file.write(record(2, 9, true));
            NodeStartup.raiseTerm(record(2, 9, true), file, snapshot(10, 3));
            assertEquals(
                    new HardState(3, 0), Objects.requireNonNull(file.record()).hardState());
        }
    }

    @Test
    void voteIsKeptIfSnapshotHasTheSameTerm() throws IOException {
        try (FileSystemDisk disk = new FileSystemDisk(directory);
                NodeFile file = NodeFile.open(disk)) {
            NodeRecord voted = record(3, 9, true);
            assertSame(voted, NodeStartup.raiseTerm(voted, file, snapshot(10, 3)));
        }
    }

    /** Starts a node with the given earlier record and operating system boot id, and returns its new record. */
    private static NodeRecord start(NodeRecord before, String boot, int entries) throws IOException {
        return start(before, boot, entries, Options.builder().build());
    }

    private static NodeRecord start(NodeRecord before, String boot, int entries, Options options) throws IOException {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        world.boot = boot;
        world.logs.add(() -> log(entries));
        try (NodeFile file = NodeFile.open(world.disk())) {
            file.write(before);
        }
        try (NodeFile file = NodeFile.open(world.disk());
                StartupLogRecovery log = StartupLogRecovery.open(world, file, Durability.HIGH)) {
            NodeStartup.loadOrCreateIdentity(world, options, file, before, log, "host:1");
            return Objects.requireNonNull(file.record());
        }
    }

    @Test
    void possibleDataLossIsDerivedFromDurabilityShutdownAndBootIdOfLastRun() throws IOException {
        for (Durability level : List.of(Durability.MEDIUM, Durability.LOW)) {
            assertEquals(
                    DataLossCause.NONE, start(lastRun(level, false), "boot", 1).loss(), "killed");
            assertEquals(
                    DataLossCause.POWER,
                    start(lastRun(level, false), "another", 1).loss(),
                    "power cut");
            assertEquals(
                    DataLossCause.POWER, start(lastRun(level, false), "", 1).loss(), "cannot tell");
            assertEquals(
                    DataLossCause.POWER,
                    start(lastRun(level, false).withBootId(""), "", 1).loss(),
                    "could never tell");
            assertEquals(
                    DataLossCause.NONE,
                    start(lastRun(level, true), "another", 1).loss(),
                    "stopped cleanly");
        }
        assertEquals(
                DataLossCause.NONE,
                start(lastRun(Durability.HIGH, false), "another", 1).loss(),
                "all was synced");
        NodeRecord newcomer = lastRun(Durability.LOW, false).withFounded(false);
        assertEquals(DataLossCause.NONE, start(newcomer, "another", 0).loss(), "never acknowledged anything");
    }

    @Test
    void powerLossDependsOnDurabilityOfLastRunNotOnCurrentOption() throws IOException {
        for (Durability option : Durability.values()) {
            Options options = Options.builder().durability(option).build();
            NodeRecord medium = start(lastRun(Durability.MEDIUM, false), "another", 1, options);
            assertEquals(DataLossCause.POWER, medium.loss(), "started at " + option);
            assertEquals(Durability.MEDIUM, medium.lastDurability());
            NodeRecord high = start(lastRun(Durability.HIGH, false), "another", 1, options);
            assertEquals(DataLossCause.NONE, high.loss(), "started at " + option);
            assertEquals(Durability.HIGH, high.lastDurability());
        }
    }

    @Test
    void lossFlagAndOldBootIdSurviveFurtherRestarts() throws IOException {
        NodeRecord marked = start(lastRun(Durability.MEDIUM, false), "second", 1);
        assertEquals("boot", marked.bootId());
        NodeRecord again = start(marked.withClean(true), "second", 1);
        assertEquals(DataLossCause.POWER, again.loss());
        assertEquals("boot", again.bootId());
        assertEquals(
                "second", start(lastRun(Durability.MEDIUM, true), "second", 1).bootId());
    }

    @Test
    void missingLogCountsAsCorruptionAndNoNewClusterIsCreated() throws IOException {
        NodeRecord before = lastRun(Durability.HIGH, true);
        NodeRecord marked = start(before, "boot", 0);
        assertEquals(DataLossCause.CORRUPTION, marked.loss());
        assertEquals(
                DataLossCause.CORRUPTION,
                start(marked.withLoss(DataLossCause.POWER), "boot", 0).loss());
        assertEquals(DataLossCause.CORRUPTION, start(marked, "another", 1).loss(), "worse than a power cut");
        try (FileSystemDisk disk = new FileSystemDisk(directory);
                NodeFile file = NodeFile.open(disk);
                var store = new MemoryLogStoreProvider().open(directory, Durability.HIGH)) {
            NodeStartup.createClusterIfNew(
                    marked,
                    Options.builder().build(),
                    file,
                    store,
                    false,
                    () -> Member.SupportedVersions.CURRENT,
                    new NodeTestEnvironment(same -> same));
            assertEquals(LogPosition.START, store.last());
        }
    }

    /**
     * Returns the last position that remains of a log of five entries, two of them compacted, after the untrusted
     * entries are dropped.
     */
    private static LogPosition lastAfterDroppingUntrusted(long trusted) throws IOException {
        MemoryLogStore store = log(5);
        store.truncatePrefix(2);
        NodeTestEnvironment world = world(record(2, 9, true).withTrusted(trusted), () -> store);
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartupLogRecovery log = StartupLogRecovery.open(world, file, Durability.HIGH);
            NodeStartup.dropUntrusted(log.record(), file, log, null);
            assertEquals(NodeRecord.ALL, log.record().trusted());
            return store.last();
        }
    }

    @Test
    void entriesInDoubtAfterAFailedWriteAreDroppedOnce() throws IOException {
        assertEquals(new LogPosition(5, 1), lastAfterDroppingUntrusted(NodeRecord.ALL));
        assertEquals(new LogPosition(5, 1), lastAfterDroppingUntrusted(5));
        assertEquals(new LogPosition(4, 1), lastAfterDroppingUntrusted(4));
        assertEquals(new LogPosition(2, 1), lastAfterDroppingUntrusted(2));
        assertEquals(new LogPosition(2, 1), lastAfterDroppingUntrusted(0));
    }

    @Test
    void damagedLogIsTruncatedAtFirstDamageAndLaterIntactEntriesAreSalvaged() throws IOException {
        NodeTestEnvironment world =
                world(lastRun(Durability.HIGH, true), () -> new CorruptEntriesLogStore(log(9), 5L, 7L));
        StartupLogRecovery log = open(world);
        NodeStartup.recover(log, null, ConsensusLimits.DEFAULT);
        assertEquals(List.of(), world.setAside);
        assertEquals(DataLossCause.NONE, log.record().loss());
        assertEquals(new LogPosition(4, 1), log.store().last());
        SalvagedTail remnant = Objects.requireNonNull(log.salvagedTail()).salvagedTail();
        assertEquals(new LogPosition(9, 1), remnant.last());
        assertEquals(2, remnant.lostCount());
        assertEquals(
                List.of(8L, 9L),
                Objects.requireNonNull(log.salvagedTail()).read(8, 1000).stream()
                        .map(LogEntry::index)
                        .toList());
        assertEquals(List.of(new NodeEvent.LogDamaged(2, "log: entry 5: checksum")), log.events());
    }

    @Test
    void damageCoveredByASnapshotLosesNoEntries() throws IOException {
        NodeRecord alone = lastRun(Durability.HIGH, true).withSeen(Map.of());
        NodeTestEnvironment world = world(alone, () -> new CorruptEntriesLogStore(log(9), 5L));
        StartupLogRecovery log = open(world);
        NodeStartup.recover(log, snapshot(6, 1), ConsensusLimits.DEFAULT);
        assertEquals(new LogPosition(6, 1), log.store().last());
        assertEquals(
                0, Objects.requireNonNull(log.salvagedTail()).salvagedTail().lostCount());
        assertEquals(3, Objects.requireNonNull(log.salvagedTail()).read(7, 1000).size());
    }

    @Test
    void secondTruncationKeepsEntriesSalvagedByTheFirst() throws IOException {
        CorruptEntriesLogStore store = new CorruptEntriesLogStore(log(9), 6L);
        NodeTestEnvironment world =
                world(lastRun(Durability.HIGH, true), () -> store, () -> new CorruptEntriesLogStore(log(5), 3L));
        try (StartupLogRecovery first = open(world)) {
            NodeStartup.recover(first, null, ConsensusLimits.DEFAULT);
        }
        StartupLogRecovery second = open(world);
        NodeStartup.recover(second, null, ConsensusLimits.DEFAULT);
        SalvagedTailFile remnant = Objects.requireNonNull(second.salvagedTail());
        assertEquals(new LogPosition(2, 1), second.store().last());
        assertEquals(new LogPosition(9, 1), remnant.salvagedTail().last());
        assertEquals(2, remnant.salvagedTail().lostCount());
        assertEquals(2, remnant.read(4, 1000).size());
        assertEquals(3, remnant.read(7, 1000).size());
    }

    @Test
    void logTruncatedToEmptyIsNotMistakenForAMissingLogAtNextStart() throws IOException {
        MemoryLogStore empty = new MemoryLogStore();
        NodeTestEnvironment world =
                world(lastRun(Durability.HIGH, true), () -> new CorruptEntriesLogStore(log(9), 1L), () -> empty);
        try (StartupLogRecovery first = open(world)) {
            NodeStartup.recover(first, null, ConsensusLimits.DEFAULT);
        }
        StartupLogRecovery second = open(world);
        try (NodeFile file = NodeFile.open(world.disk())) {
            Options options = Options.builder().build();
            assertEquals(
                    DataLossCause.NONE,
                    NodeStartup.loadOrCreateIdentity(world, options, file, second.record(), second, "host:1")
                            .loss());
        }
    }

    @Test
    void damagedSalvageFileMarksTheNodeAsCorrupted() throws IOException {
        NodeTestEnvironment world =
                world(lastRun(Durability.HIGH, true), () -> new CorruptEntriesLogStore(log(9), 5L), () -> log(4));
        try (StartupLogRecovery first = open(world)) {
            NodeStartup.recover(first, null, ConsensusLimits.DEFAULT);
        }
        try (Disk.File file = world.disk().open("remnant")) {
            file.write(9, new byte[] {1}, 0, 1);
        }
        StartupLogRecovery second = open(world);
        assertEquals(DataLossCause.CORRUPTION, second.record().loss());
        assertNull(second.salvagedTail());
    }

    @Test
    void nodeWithoutPeersRefusesToStartWithDamagedLogAndLeavesItUnchanged() throws IOException {
        NodeRecord alone = lastRun(Durability.HIGH, true).withSeen(Map.of());
        NodeTestEnvironment world = world(alone, () -> new CorruptEntriesLogStore(log(9), 5L));
        StartupLogRecovery log = open(world);
        HuckException refused = assertThrows(
                HuckException.StorageFailed.class, () -> NodeStartup.recover(log, null, ConsensusLimits.DEFAULT));
        assertTrue(String.valueOf(refused.getMessage()).contains("Restore the directory"), refused.getMessage());
        assertEquals(List.of(), world.setAside);
        assertEquals(alone, log.record());
        assertEquals(new LogPosition(9, 1), log.store().last());
        assertNull(log.salvagedTail());
    }

    @Test
    void nodeWithoutPeersRefusesToLoseEntriesEvenAfterAnEarlierTruncation() throws IOException {
        NodeRecord alone = lastRun(Durability.HIGH, true).withSeen(Map.of());
        NodeTestEnvironment world = world(
                alone, () -> new CorruptEntriesLogStore(log(9), 5L), () -> new CorruptEntriesLogStore(log(9), 8L));
        try (StartupLogRecovery first = open(world)) {
            NodeStartup.recover(first, snapshot(6, 1), ConsensusLimits.DEFAULT);
            assertNotNull(first.salvagedTail());
        }
        StartupLogRecovery second = open(world);
        assertThrows(
                HuckException.StorageFailed.class,
                () -> NodeStartup.recover(second, snapshot(6, 1), ConsensusLimits.DEFAULT));
    }

    @Test
    void nodeWhosePeersWereAllRemovedRefusesToTruncateItsDamagedLog() throws IOException {
        Member self = new Member(
                9, "n", "host:1", Member.VotingStatus.VOTER, Member.SupportedVersions.of(1, VersionRange.ONE));
        Configuration alone = new Configuration(10, List.of(self), Configuration.Settings.DEFAULT);
        MemoryLogStore shrunk = log(9);
        shrunk.append(List.of(new LogEntry(10, 1, LogEntryCodec.configuration(0, alone))));
        shrunk.append(List.of(new LogEntry(11, 1, LogEntryCodec.noop(0))));
        StartupLogRecovery log =
                open(world(lastRun(Durability.HIGH, true), () -> new CorruptEntriesLogStore(shrunk, 5L)));
        assertThrows(HuckException.StorageFailed.class, () -> NodeStartup.recover(log, null, ConsensusLimits.DEFAULT));
        assertEquals(new LogPosition(11, 1), log.store().last());
    }

    @Test
    void logIsTruncatedIfDamagedEntriesMayHideAConfigurationWithOtherMembers() throws IOException {
        Member self = new Member(
                9, "n", "host:1", Member.VotingStatus.VOTER, Member.SupportedVersions.of(1, VersionRange.ONE));
        Configuration alone = new Configuration(1, List.of(self), Configuration.Settings.DEFAULT);
        MemoryLogStore founded = new MemoryLogStore();
        founded.append(List.of(
                new LogEntry(1, 1, LogEntryCodec.configuration(0, alone)),
                new LogEntry(2, 1, LogEntryCodec.noop(0)),
                new LogEntry(3, 1, LogEntryCodec.noop(0))));
        StartupLogRecovery log =
                open(world(lastRun(Durability.HIGH, true), () -> new CorruptEntriesLogStore(founded, 2L)));
        NodeStartup.recover(log, null, ConsensusLimits.DEFAULT);
        assertEquals(new LogPosition(1, 1), log.store().last());
    }

    @Test
    void failedSyncDuringStartIsRecordedAndNextStartRewritesTheLog() throws IOException {
        List<String> done = new ArrayList<>();
        LogStore store = new DelegatingLogStore(log(5)) {
            private int syncs;

            @Override
            public void append(List<LogEntry> entries) throws IOException {
                done.add("append " + entries.size());
                super.append(entries);
            }

            @Override
            public void sync() throws IOException {
                done.add("sync");
                if (++syncs == 1) {
                    throw new IOException("planned");
                }
                super.sync();
            }
        };
        NodeTestEnvironment world = world(lastRun(Durability.HIGH, false), () -> store, () -> store);
        StartupLogRecovery first = open(world);
        assertThrows(IOException.class, () -> NodeStartup.recover(first, null, ConsensusLimits.DEFAULT));
        assertEquals(NodeRecord.NOTHING, first.record().trusted());
        assertEquals(DataLossCause.POWER, first.record().loss());
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartupLogRecovery second = StartupLogRecovery.open(world, file, Durability.HIGH);
            NodeStartup.dropUntrusted(second.record(), file, second, null);
            assertEquals(List.of("sync", "sync", "append 5", "sync", "sync"), done);
            assertNull(second.salvagedTail());
            assertEquals(new LogPosition(5, 1), second.store().last());
            assertEquals(NodeRecord.ALL, second.record().trusted());
            assertEquals(DataLossCause.POWER, second.record().loss());
        }
    }

    @Test
    void interruptedLogRewriteIsCompletedAtNextStart() throws IOException {
        MemoryLogStore behindSnapshot = log(5);
        behindSnapshot.truncatePrefix(2);
        for (MemoryLogStore kept : List.of(log(5), behindSnapshot)) {
            LogPosition base = kept.base();
            // Simulates a full disk, or a killed process, after the old log has been emptied.
            LogStore full = new DelegatingLogStore(kept) {
                @Override
                public void append(List<LogEntry> entries) throws IOException {
                    throw new IOException("planned");
                }

                @Override
                public void close() {}
            };
            NodeRecord alone =
                    lastRun(Durability.HIGH, false).withSeen(Map.of()).withTrusted(NodeRecord.NOTHING);
            NodeTestEnvironment world = world(alone, () -> full, () -> kept);
            try (NodeFile file = NodeFile.open(world.disk())) {
                StartupLogRecovery first = StartupLogRecovery.open(world, file, Durability.HIGH);
                assertThrows(IOException.class, () -> NodeStartup.dropUntrusted(first.record(), file, first, null));
                assertEquals(base, kept.last());
                first.close();
                StartupLogRecovery second = StartupLogRecovery.open(world, file, Durability.HIGH);
                assertEquals(DataLossCause.NONE, NodeStartup.detectLoss(second.record(), "boot", second));
                NodeStartup.dropUntrusted(second.record(), file, second, null);
                assertEquals(new LogPosition(5, 1), kept.last());
                assertEquals(base, kept.base());
                assertEquals(5 - base.index(), kept.read(base.index() + 1, entry -> true));
                assertNull(second.salvagedTail());
            }
        }
    }

    @Test
    void damagedLogOfNodeWithoutPeersIsNotRewritten() throws IOException {
        NodeRecord alone = lastRun(Durability.HIGH, false).withSeen(Map.of()).withTrusted(NodeRecord.NOTHING);
        NodeTestEnvironment world = world(alone, () -> new CorruptEntriesLogStore(log(9), 5L));
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartupLogRecovery log = StartupLogRecovery.open(world, file, Durability.HIGH);
            assertThrows(
                    HuckException.StorageFailed.class, () -> NodeStartup.dropUntrusted(log.record(), file, log, null));
            assertEquals(new LogPosition(9, 1), log.store().last());
            assertEquals(NodeRecord.NOTHING, file.record().trusted());
        }
    }

    @Test
    void nodeFileOlderThanTheLogFailsTheStartWithAdvice() throws IOException {
        MemoryLogStore later = log(5);
        later.append(List.of(new LogEntry(6, 3, LogEntryCodec.noop(0))));
        NodeTestEnvironment world = world(record(2, 9, true), () -> later);
        String message =
                assertThrows(CorruptNodeFileException.class, () -> open(world)).getMessage();
        assertTrue(message.contains("has lost this node's newest term and vote"), message);
        assertTrue(message.contains("--readmit"), message);
    }

    /** During a repair, a new leader may overwrite the log from a point before the first truncation. */
    @Test
    void logShorterThanItsEarlierTruncationPointIsTruncatedAgain() throws IOException {
        NodeTestEnvironment world =
                world(lastRun(Durability.HIGH, true), () -> new CorruptEntriesLogStore(log(9), 7L), () -> {
                    MemoryLogStore shorter = log(5);
                    return new CorruptEntriesLogStore(shorter, 3L);
                });
        try (StartupLogRecovery first = open(world)) {
            NodeStartup.recover(first, null, ConsensusLimits.DEFAULT);
            assertEquals(new LogPosition(6, 1), first.store().last());
        }
        StartupLogRecovery second = open(world);
        NodeStartup.recover(second, null, ConsensusLimits.DEFAULT);
        assertEquals(new LogPosition(2, 1), second.store().last());
        assertEquals(new LogPosition(9, 1), second.salvagedTail().salvagedTail().last());
    }

    @Test
    void logTooDamagedToOpenIsSetAsideAsCorruption() throws IOException {
        NodeTestEnvironment world = world(lastRun(Durability.LOW, true), TRUNCATED_LOG, MemoryLogStore::new);
        StartupLogRecovery log = open(world);
        assertEquals(List.of(DataLossCause.CORRUPTION), world.setAside);
        assertEquals(DataLossCause.CORRUPTION, log.record().loss());
        assertEquals(LogPosition.START, log.store().last());
    }

    @Test
    void logFoundDamagedWhileDroppingUntrustedEntriesIsSetAside() throws IOException {
        NodeTestEnvironment world = world(
                record(2, 9, true).withTrusted(4),
                () -> new DelegatingLogStore(log(9)) {
                    @Override
                    public void truncateSuffix(long from) throws IOException {
                        throw new CorruptLogException("log: entry 4: checksum", 4);
                    }
                },
                MemoryLogStore::new);
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartupLogRecovery log = StartupLogRecovery.open(world, file, Durability.HIGH);
            NodeRecord left = NodeStartup.dropUntrusted(log.record(), file, log, null);
            assertEquals(DataLossCause.CORRUPTION, left.loss());
            assertEquals(NodeRecord.ALL, left.trusted());
            assertEquals(left, file.record());
            assertEquals(LogPosition.START, log.store().last());
        }
    }

    @Test
    void logThatReturnsFewerEntriesThanItReportsCountsAsDamaged() throws IOException {
        NodeTestEnvironment world = world(
                lastRun(Durability.HIGH, true),
                () -> new DelegatingLogStore(log(9)) {
                    @Override
                    public long read(long from, Predicate<LogEntry> sink) throws IOException {
                        return super.read(from, entry -> sink.test(entry) && entry.index() < 7);
                    }
                },
                MemoryLogStore::new);
        StartupLogRecovery log = open(world);
        NodeStartup.recover(log, null, ConsensusLimits.DEFAULT);
        assertEquals(DataLossCause.CORRUPTION, log.record().loss());
    }

    @Test
    void interruptedReplacementOfDamagedLogIsResumedAtEveryStep() throws IOException {
        NodeTestEnvironment world = world(lastRun(Durability.HIGH, true));
        // Interrupted before the log was set aside: the next start finds the damaged log again.
        world.logs.add(() -> unreadable(log(9)));
        world.setAsideFails = true;
        StartupLogRecovery first = open(world);
        assertThrows(IOException.class, () -> NodeStartup.recover(first, null, ConsensusLimits.DEFAULT));
        assertEquals(DataLossCause.CORRUPTION, first.record().loss());
        world.setAsideFails = false;
        // Interrupted after the log was set aside, before a new log was opened.
        world.logs.addAll(List.of(() -> unreadable(log(9)), NodeStartupTest::inUse));
        StartupLogRecovery second = open(world);
        assertThrows(IOException.class, () -> NodeStartup.recover(second, null, ConsensusLimits.DEFAULT));
        assertEquals(List.of(DataLossCause.CORRUPTION), world.setAside);
        // The third start opens the new, empty log.
        world.logs.add(MemoryLogStore::new);
        StartupLogRecovery third = open(world);
        NodeStartup.recover(third, snapshot(10, 2), ConsensusLimits.DEFAULT);
        assertEquals(new LogPosition(10, 2), third.store().last());
        assertEquals(DataLossCause.CORRUPTION, third.record().loss());
        assertEquals(1, world.setAside.size());
    }

    /** Returns a log whose reads fail without identifying the damaged entries. */
    private static LogStore unreadable(MemoryLogStore store) {
        return new DelegatingLogStore(store) {
            @Override
            public long read(long from, Predicate<LogEntry> sink) throws IOException {
                throw new CorruptLogException("log: damaged", 0);
            }
        };
    }

    private static LogStore inUse() throws IOException {
        throw new IOException("log: in use");
    }

    @Test
    void ioErrorOtherThanDamageFailsTheStartAndChangesNothing() throws IOException {
        NodeTestEnvironment world = world(lastRun(Durability.HIGH, true), () -> {
            throw new IOException("log: Input/output error");
        });
        IOException refused = assertThrows(IOException.class, () -> open(world));
        assertEquals("log: Input/output error", refused.getMessage());
        assertEquals(List.of(), world.setAside);
        try (NodeFile file = NodeFile.open(world.disk())) {
            assertEquals(
                    DataLossCause.NONE, Objects.requireNonNull(file.record()).loss());
        }
    }

    @Test
    void startFailsIfTheReplacementLogIsDamagedToo() throws IOException {
        NodeTestEnvironment world = world(lastRun(Durability.HIGH, true), TRUNCATED_LOG, () -> unreadable(log(0)));
        StartupLogRecovery log = open(world);
        assertThrows(CorruptLogException.class, () -> NodeStartup.recover(log, null, ConsensusLimits.DEFAULT));
        assertEquals(1, world.setAside.size());
    }

    @Test
    void startFailsIfLogIsDamagedAndNodeFileIsMissing() {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        world.logs.add(TRUNCATED_LOG);
        String message =
                assertThrows(CorruptNodeFileException.class, () -> open(world)).getMessage();
        assertTrue(message.contains("is missing"), message);
        assertEquals(List.of(), world.setAside);
    }

    @Test
    void startFailsIfDataExistsButNodeFileIsMissing() throws IOException {
        NodeTestEnvironment log = new NodeTestEnvironment(store -> store);
        log.logs.add(() -> log(3));
        NodeTestEnvironment snapshot = new NodeTestEnvironment(store -> store);
        snapshot.disk().open("snapshots/1-7").close();
        NodeTestEnvironment remnant = new NodeTestEnvironment(store -> store);
        remnant.disk().open("remnant").close();
        for (NodeTestEnvironment left : List.of(log, snapshot, remnant)) {
            HuckException refused = assertThrows(HuckException.StorageFailed.class, left::open);
            String message = String.valueOf(refused.getMessage());
            assertTrue(message.contains("the file node") && message.contains("is missing"), message);
            assertTrue(message.contains("--readmit") && message.contains("force-config"), message);
            assertFalse(left.disk().list("").contains("node"), "nothing was changed");
        }
    }

    @Test
    void nodeThatNeverHadEntriesRecordsNoLossForADamagedLog() throws IOException {
        NodeTestEnvironment world =
                world(lastRun(Durability.HIGH, false).withFounded(false), TRUNCATED_LOG, MemoryLogStore::new);
        assertEquals(DataLossCause.NONE, open(world).record().loss());
    }

    @Test
    void logWithAGapAfterTheSnapshotIsSetAsideAndSnapshotIsUsed() throws IOException {
        MemoryLogStore behind = new MemoryLogStore();
        behind.reset(new LogPosition(20, 2));
        NodeTestEnvironment world = world(lastRun(Durability.HIGH, true), () -> behind, MemoryLogStore::new);
        StartupLogRecovery log = open(world);
        NodeStartup.recover(log, snapshot(10, 2), ConsensusLimits.DEFAULT);
        assertEquals(List.of(DataLossCause.CORRUPTION), world.setAside);
        assertEquals(new LogPosition(10, 2), log.store().base());
        assertEquals(
                List.of(new NodeEvent.LogSetAside(
                        "log.bad", "the log starts after index 20 but the newest readable snapshot covers only 10")),
                log.events());
    }

    @Test
    void damagedNodeFileFailsTheStartWithAdvice() throws IOException {
        NodeTestEnvironment world = world(lastRun(Durability.HIGH, true));
        try (Disk.File file = world.disk().open("node")) {
            file.write(0, new byte[(int) file.length()], 0, (int) file.length());
        }
        HuckException refused = assertThrows(HuckException.StorageFailed.class, world::open);
        assertTrue(String.valueOf(refused.getMessage()).contains("--readmit"), refused.getMessage());
    }
}
