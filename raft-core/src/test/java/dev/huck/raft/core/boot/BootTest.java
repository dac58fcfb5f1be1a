package dev.huck.raft.core.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.NodeEvent;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.VersionRange;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.core.cluster.Configuration;
import dev.huck.raft.core.cluster.HardState;
import dev.huck.raft.core.cluster.Limits;
import dev.huck.raft.core.cluster.Loss;
import dev.huck.raft.core.cluster.Member;
import dev.huck.raft.core.entry.Entries;
import dev.huck.raft.core.entry.Remnant;
import dev.huck.raft.core.env.Disk;
import dev.huck.raft.core.host.RealDisk;
import dev.huck.raft.core.memory.MemoryLogStore;
import dev.huck.raft.core.memory.MemoryLogStoreProvider;
import dev.huck.raft.core.storage.CorruptNodeFileException;
import dev.huck.raft.core.storage.Incarnation;
import dev.huck.raft.core.storage.NodeFile;
import dev.huck.raft.core.storage.NodeRecord;
import dev.huck.raft.core.storage.RemnantFile;
import dev.huck.raft.core.storage.SnapshotFiles.SnapshotInfo;
import dev.huck.raft.core.testing.NodeWorld;
import dev.huck.raft.core.testing.RottenLog;
import dev.huck.raft.core.testing.Spoiled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootTest {
    @TempDir
    Path directory;

    private static NodeRecord record(long term, long vote, boolean founded) {
        return new NodeRecord(
                7,
                "n",
                9,
                "host:1",
                new HardState(term, vote),
                new Incarnation(1, 2),
                true,
                founded,
                false,
                Loss.NONE,
                NodeRecord.ALL,
                "boot",
                Durability.HIGH,
                Map.of(17L, new Incarnation(1, 1)));
    }

    private static SnapshotInfo snapshot(long index, long term) {
        return new SnapshotInfo(new LogPosition(index, term), Configuration.EMPTY, 0, 100, "snapshots/x", 0);
    }

    @Test
    void aTermThatOnlyASnapshotKnowsIsTakenUpWithTheVoteFree() throws IOException {
        try (RealDisk disk = new RealDisk(directory);
                NodeFile file = NodeFile.open(disk)) {
            file.write(record(2, 9, true));
            Boot.raiseTerm(record(2, 9, true), file, snapshot(10, 3));
            assertEquals(
                    new HardState(3, 0), Objects.requireNonNull(file.record()).hardState());
        }
    }

    @Test
    void aVoteInTheSnapshotsOwnTermIsKept() throws IOException {
        try (RealDisk disk = new RealDisk(directory);
                NodeFile file = NodeFile.open(disk)) {
            NodeRecord voted = record(3, 9, true);
            assertSame(voted, Boot.raiseTerm(voted, file, snapshot(10, 3)));
        }
    }

    /** Starts a node with the given earlier record and operating system boot id, and returns its new record. */
    private static NodeRecord start(NodeRecord before, String boot, int entries) throws IOException {
        return start(before, boot, entries, Options.builder().build());
    }

    private static NodeRecord start(NodeRecord before, String boot, int entries, Options options) throws IOException {
        NodeWorld world = new NodeWorld(store -> store);
        world.boot = boot;
        world.logs.add(() -> log(entries));
        try (NodeFile file = NodeFile.open(world.disk())) {
            file.write(before);
        }
        try (NodeFile file = NodeFile.open(world.disk());
                StartingLog log = StartingLog.open(world, file, Durability.HIGH)) {
            Boot.identify(world, options, file, before, log, "host:1");
            return Objects.requireNonNull(file.record());
        }
    }

    private static NodeRecord ran(Durability durability, boolean clean) {
        return record(2, 9, true).withLastDurability(durability).withClean(clean);
    }

    @Test
    void whoMayHaveForgottenIsDecidedByTheLastRun() throws IOException {
        for (Durability level : List.of(Durability.MEDIUM, Durability.LOW)) {
            assertEquals(Loss.NONE, start(ran(level, false), "boot", 1).loss(), "killed");
            assertEquals(Loss.POWER, start(ran(level, false), "another", 1).loss(), "power cut");
            assertEquals(Loss.POWER, start(ran(level, false), "", 1).loss(), "cannot tell");
            assertEquals(
                    Loss.POWER, start(ran(level, false).withBootId(""), "", 1).loss(), "could never tell");
            assertEquals(Loss.NONE, start(ran(level, true), "another", 1).loss(), "stopped cleanly");
        }
        assertEquals(Loss.NONE, start(ran(Durability.HIGH, false), "another", 1).loss(), "all was synced");
        NodeRecord newcomer = ran(Durability.LOW, false).withFounded(false);
        assertEquals(Loss.NONE, start(newcomer, "another", 0).loss(), "never acknowledged anything");
    }

    @Test
    void whatThePowerMayHaveTakenGoesByTheLevelOfTheLastRunAndNotByTheOptionOfThisOne() throws IOException {
        for (Durability option : Durability.values()) {
            Options options = Options.builder().durability(option).build();
            NodeRecord medium = start(ran(Durability.MEDIUM, false), "another", 1, options);
            assertEquals(Loss.POWER, medium.loss(), "started at " + option);
            assertEquals(Durability.MEDIUM, medium.lastDurability());
            NodeRecord high = start(ran(Durability.HIGH, false), "another", 1, options);
            assertEquals(Loss.NONE, high.loss(), "started at " + option);
            assertEquals(Durability.HIGH, high.lastDurability());
        }
    }

    @Test
    void theMarkAndTheRunOfTheSystemBeforeItOutliveFurtherStarts() throws IOException {
        NodeRecord marked = start(ran(Durability.MEDIUM, false), "second", 1);
        assertEquals("boot", marked.bootId());
        NodeRecord again = start(marked.withClean(true), "second", 1);
        assertEquals(Loss.POWER, again.loss());
        assertEquals("boot", again.bootId());
        assertEquals("second", start(ran(Durability.MEDIUM, true), "second", 1).bootId());
    }

    @Test
    void aLogThatIsGoneIsCorruptionAndNeverFoundedAnew() throws IOException {
        NodeRecord before = ran(Durability.HIGH, true);
        NodeRecord marked = start(before, "boot", 0);
        assertEquals(Loss.CORRUPTION, marked.loss());
        assertEquals(
                Loss.CORRUPTION, start(marked.withLoss(Loss.POWER), "boot", 0).loss());
        assertEquals(Loss.CORRUPTION, start(marked, "another", 1).loss(), "worse than a power cut");
        try (RealDisk disk = new RealDisk(directory);
                NodeFile file = NodeFile.open(disk);
                var store = new MemoryLogStoreProvider().open(directory, Durability.HIGH)) {
            Boot.found(marked, Options.builder().build(), file, store, false, () -> VersionRange.ONE, 1);
            assertEquals(LogPosition.START, store.last());
        }
    }

    /**
     * Returns the last position that remains of a log of five entries, two of them compacted, after the untrusted
     * entries are dropped.
     */
    private static LogPosition left(long trusted) throws IOException {
        MemoryLogStore store = log(5);
        store.truncatePrefix(2);
        NodeWorld world = world(record(2, 9, true).withTrusted(trusted), () -> store);
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartingLog log = StartingLog.open(world, file, Durability.HIGH);
            Boot.dropUntrusted(log.record(), file, log, null);
            assertEquals(NodeRecord.ALL, log.record().trusted());
            return store.last();
        }
    }

    @Test
    void whatMayNotBeOnDiskAfterAWriteThatFailedIsDroppedOnce() throws IOException {
        assertEquals(new LogPosition(5, 1), left(NodeRecord.ALL));
        assertEquals(new LogPosition(5, 1), left(5));
        assertEquals(new LogPosition(4, 1), left(4));
        assertEquals(new LogPosition(2, 1), left(2));
        assertEquals(new LogPosition(2, 1), left(0));
    }

    /** Returns an environment whose node has run before, and that opens the given logs in order. */
    private static NodeWorld world(NodeRecord before, NodeWorld.Opening... logs) throws IOException {
        NodeWorld world = new NodeWorld(store -> store);
        try (NodeFile file = NodeFile.open(world.disk())) {
            file.write(before);
        }
        world.logs.addAll(List.of(logs));
        return world;
    }

    private static StartingLog open(NodeWorld world) throws IOException {
        return StartingLog.open(world, NodeFile.open(world.disk()), Durability.HIGH);
    }

    private static MemoryLogStore log(int entries) throws IOException {
        MemoryLogStore store = new MemoryLogStore();
        for (int i = 1; i <= entries; i++) {
            store.append(List.of(new LogEntry(i, 1, Entries.noop(i))));
        }
        return store;
    }

    @Test
    void aDamagedLogIsCutOffBeforeTheFirstDamagedEntryAndWhatIsWholeBehindItIsKept() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, true), () -> new RottenLog(log(9), 5L, 7L));
        StartingLog log = open(world);
        Boot.recover(log, null, Limits.DEFAULT);
        assertEquals(List.of(), world.setAside);
        assertEquals(Loss.NONE, log.record().loss());
        assertEquals(new LogPosition(4, 1), log.store().last());
        Remnant remnant = Objects.requireNonNull(log.remnant()).remnant();
        assertEquals(new LogPosition(9, 1), remnant.last());
        assertEquals(2, remnant.lost());
        assertEquals(
                List.of(8L, 9L),
                Objects.requireNonNull(log.remnant()).read(8, 1000).stream()
                        .map(LogEntry::index)
                        .toList());
        assertEquals(List.of(new NodeEvent.LogDamaged(2, "log: entry 5: checksum")), log.events());
    }

    @Test
    void damageThatASnapshotCoversCostsNothing() throws IOException {
        NodeRecord alone = ran(Durability.HIGH, true).withSeen(Map.of());
        NodeWorld world = world(alone, () -> new RottenLog(log(9), 5L));
        StartingLog log = open(world);
        Boot.recover(log, snapshot(6, 1), Limits.DEFAULT);
        assertEquals(new LogPosition(6, 1), log.store().last());
        assertEquals(0, Objects.requireNonNull(log.remnant()).remnant().lost());
        assertEquals(3, Objects.requireNonNull(log.remnant()).read(7, 1000).size());
    }

    @Test
    void aSecondCutKeepsWhatTheFirstHasLeft() throws IOException {
        RottenLog store = new RottenLog(log(9), 6L);
        NodeWorld world = world(ran(Durability.HIGH, true), () -> store, () -> new RottenLog(log(5), 3L));
        try (StartingLog first = open(world)) {
            Boot.recover(first, null, Limits.DEFAULT);
        }
        StartingLog second = open(world);
        Boot.recover(second, null, Limits.DEFAULT);
        RemnantFile remnant = Objects.requireNonNull(second.remnant());
        assertEquals(new LogPosition(2, 1), second.store().last());
        assertEquals(new LogPosition(9, 1), remnant.remnant().last());
        assertEquals(2, remnant.remnant().lost());
        assertEquals(2, remnant.read(4, 1000).size());
        assertEquals(3, remnant.read(7, 1000).size());
    }

    @Test
    void aLogWhoseFirstEntryIsDamagedIsNotTakenForOneThatIsGoneWhenTheNextStartFindsItEmpty() throws IOException {
        MemoryLogStore empty = new MemoryLogStore();
        NodeWorld world = world(ran(Durability.HIGH, true), () -> new RottenLog(log(9), 1L), () -> empty);
        try (StartingLog first = open(world)) {
            Boot.recover(first, null, Limits.DEFAULT);
        }
        StartingLog second = open(world);
        try (NodeFile file = NodeFile.open(world.disk())) {
            Options options = Options.builder().build();
            assertEquals(
                    Loss.NONE,
                    Boot.identify(world, options, file, second.record(), second, "host:1")
                            .loss());
        }
    }

    @Test
    void whoCanNotSayAnyMoreWhereItsDamagedLogEndedHasForgottenWhatItPromised() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, true), () -> new RottenLog(log(9), 5L), () -> log(4));
        try (StartingLog first = open(world)) {
            Boot.recover(first, null, Limits.DEFAULT);
        }
        try (Disk.File file = world.disk().open("remnant")) {
            file.write(9, new byte[] {1}, 0, 1);
        }
        StartingLog second = open(world);
        assertEquals(Loss.CORRUPTION, second.record().loss());
        assertNull(second.remnant());
    }

    @Test
    void theDamagedLogOfANodeThatKnowsNobodyIsARefusalAndStaysAsItIs() throws IOException {
        NodeRecord alone = ran(Durability.HIGH, true).withSeen(Map.of());
        NodeWorld world = world(alone, () -> new RottenLog(log(9), 5L));
        StartingLog log = open(world);
        HuckException refused =
                assertThrows(HuckException.StorageFailed.class, () -> Boot.recover(log, null, Limits.DEFAULT));
        assertTrue(String.valueOf(refused.getMessage()).contains("Restore the directory"), refused.getMessage());
        assertEquals(List.of(), world.setAside);
        assertEquals(alone, log.record());
        assertEquals(new LogPosition(9, 1), log.store().last());
        assertNull(log.remnant());
    }

    @Test
    void whoKnowsNobodyLacksNothingThoughItsLogWasCutBefore() throws IOException {
        NodeRecord alone = ran(Durability.HIGH, true).withSeen(Map.of());
        NodeWorld world = world(alone, () -> new RottenLog(log(9), 5L), () -> new RottenLog(log(9), 8L));
        try (StartingLog first = open(world)) {
            Boot.recover(first, snapshot(6, 1), Limits.DEFAULT);
            assertNotNull(first.remnant());
        }
        StartingLog second = open(world);
        assertThrows(HuckException.StorageFailed.class, () -> Boot.recover(second, snapshot(6, 1), Limits.DEFAULT));
    }

    @Test
    void whoseOthersWereAllRemovedKnowsNobodyWhoHasItsDamagedLog() throws IOException {
        Member self = new Member(9, "n", "host:1", Member.Part.VOTER, Member.Versions.of(1, VersionRange.ONE));
        Configuration alone = new Configuration(10, List.of(self), Configuration.Settings.DEFAULT);
        MemoryLogStore shrunk = log(9);
        shrunk.append(List.of(new LogEntry(10, 1, Entries.configuration(0, alone))));
        shrunk.append(List.of(new LogEntry(11, 1, Entries.noop(0))));
        StartingLog log = open(world(ran(Durability.HIGH, true), () -> new RottenLog(shrunk, 5L)));
        assertThrows(HuckException.StorageFailed.class, () -> Boot.recover(log, null, Limits.DEFAULT));
        assertEquals(new LogPosition(11, 1), log.store().last());
    }

    @Test
    void whereALaterConfigurationMayBeDamagedOthersMayHaveTheLog() throws IOException {
        Member self = new Member(9, "n", "host:1", Member.Part.VOTER, Member.Versions.of(1, VersionRange.ONE));
        Configuration alone = new Configuration(1, List.of(self), Configuration.Settings.DEFAULT);
        MemoryLogStore founded = new MemoryLogStore();
        founded.append(List.of(
                new LogEntry(1, 1, Entries.configuration(0, alone)),
                new LogEntry(2, 1, Entries.noop(0)),
                new LogEntry(3, 1, Entries.noop(0))));
        StartingLog log = open(world(ran(Durability.HIGH, true), () -> new RottenLog(founded, 2L)));
        Boot.recover(log, null, Limits.DEFAULT);
        assertEquals(new LogPosition(1, 1), log.store().last());
    }

    @Test
    void aSyncThatFailsInAStartIsRememberedAndTheNextOneWritesTheLogAnew() throws IOException {
        List<String> done = new ArrayList<>();
        LogStore store = new Spoiled(log(5)) {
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
        NodeWorld world = world(ran(Durability.HIGH, false), () -> store, () -> store);
        StartingLog first = open(world);
        assertThrows(IOException.class, () -> Boot.recover(first, null, Limits.DEFAULT));
        assertEquals(NodeRecord.NOTHING, first.record().trusted());
        assertEquals(Loss.POWER, first.record().loss());
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartingLog second = StartingLog.open(world, file, Durability.HIGH);
            Boot.dropUntrusted(second.record(), file, second, null);
            assertEquals(List.of("sync", "sync", "append 5", "sync", "sync"), done);
            assertNull(second.remnant());
            assertEquals(new LogPosition(5, 1), second.store().last());
            assertEquals(NodeRecord.ALL, second.record().trusted());
            assertEquals(Loss.POWER, second.record().loss());
        }
    }

    @Test
    void aLogThatIsWrittenAnewIsWholeAgainThoughThatWasCutShort() throws IOException {
        MemoryLogStore behindSnapshot = log(5);
        behindSnapshot.truncatePrefix(2);
        for (MemoryLogStore kept : List.of(log(5), behindSnapshot)) {
            LogPosition base = kept.base();
            // Simulates a full disk, or a killed process, after the old log has been emptied.
            LogStore full = new Spoiled(kept) {
                @Override
                public void append(List<LogEntry> entries) throws IOException {
                    throw new IOException("planned");
                }

                @Override
                public void close() {}
            };
            NodeRecord alone = ran(Durability.HIGH, false).withSeen(Map.of()).withTrusted(NodeRecord.NOTHING);
            NodeWorld world = world(alone, () -> full, () -> kept);
            try (NodeFile file = NodeFile.open(world.disk())) {
                StartingLog first = StartingLog.open(world, file, Durability.HIGH);
                assertThrows(IOException.class, () -> Boot.dropUntrusted(first.record(), file, first, null));
                assertEquals(base, kept.last());
                first.close();
                StartingLog second = StartingLog.open(world, file, Durability.HIGH);
                assertEquals(Loss.NONE, Boot.loss(second.record(), "boot", second));
                Boot.dropUntrusted(second.record(), file, second, null);
                assertEquals(new LogPosition(5, 1), kept.last());
                assertEquals(base, kept.base());
                assertEquals(5 - base.index(), kept.read(base.index() + 1, entry -> true));
                assertNull(second.remnant());
            }
        }
    }

    @Test
    void theDamagedLogOfANodeThatKnowsNobodyIsNotWrittenAnew() throws IOException {
        NodeRecord alone = ran(Durability.HIGH, false).withSeen(Map.of()).withTrusted(NodeRecord.NOTHING);
        NodeWorld world = world(alone, () -> new RottenLog(log(9), 5L));
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartingLog log = StartingLog.open(world, file, Durability.HIGH);
            assertThrows(HuckException.StorageFailed.class, () -> Boot.dropUntrusted(log.record(), file, log, null));
            assertEquals(new LogPosition(9, 1), log.store().last());
            assertEquals(NodeRecord.NOTHING, file.record().trusted());
        }
    }

    @Test
    void aNodeWhoseDiskHasLostItsNewestVoteIsARefusalThatSaysWhatToDo() throws IOException {
        MemoryLogStore later = log(5);
        later.append(List.of(new LogEntry(6, 3, Entries.noop(0))));
        NodeWorld world = world(record(2, 9, true), () -> later);
        String message =
                assertThrows(CorruptNodeFileException.class, () -> open(world)).getMessage();
        assertTrue(message.contains("has lost this node's newest term and vote"), message);
        assertTrue(message.contains("--readmit"), message);
    }

    /** During a repair, a new leader may overwrite the log from a point before the first truncation. */
    @Test
    void aLogThatIsShorterThanWhereItWasCutBeforeIsCutAgain() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, true), () -> new RottenLog(log(9), 7L), () -> {
            MemoryLogStore shorter = log(5);
            return new RottenLog(shorter, 3L);
        });
        try (StartingLog first = open(world)) {
            Boot.recover(first, null, Limits.DEFAULT);
            assertEquals(new LogPosition(6, 1), first.store().last());
        }
        StartingLog second = open(world);
        Boot.recover(second, null, Limits.DEFAULT);
        assertEquals(new LogPosition(2, 1), second.store().last());
        assertEquals(new LogPosition(9, 1), second.remnant().remnant().last());
    }

    @Test
    void aLogThatCannotBeOpenedForDamageIsCorruption() throws IOException {
        NodeWorld world = world(ran(Durability.LOW, true), BootTest::cutOff, MemoryLogStore::new);
        StartingLog log = open(world);
        assertEquals(List.of(Loss.CORRUPTION), world.setAside);
        assertEquals(Loss.CORRUPTION, log.record().loss());
        assertEquals(LogPosition.START, log.store().last());
    }

    private static LogStore cutOff() throws IOException {
        throw new CorruptLogException("log: was cut off", 0);
    }

    @Test
    void aDamagedLogOfWhichTheEndIsToBeDroppedIsSetAside() throws IOException {
        NodeWorld world = world(
                record(2, 9, true).withTrusted(4),
                () -> new Spoiled(log(9)) {
                    @Override
                    public void truncateSuffix(long from) throws IOException {
                        throw new CorruptLogException("log: entry 4: checksum", 4);
                    }
                },
                MemoryLogStore::new);
        try (NodeFile file = NodeFile.open(world.disk())) {
            StartingLog log = StartingLog.open(world, file, Durability.HIGH);
            NodeRecord left = Boot.dropUntrusted(log.record(), file, log, null);
            assertEquals(Loss.CORRUPTION, left.loss());
            assertEquals(NodeRecord.ALL, left.trusted());
            assertEquals(left, file.record());
            assertEquals(LogPosition.START, log.store().last());
        }
    }

    @Test
    void aLogOfWhichLessCanBeReadThanItSaysIsDamaged() throws IOException {
        NodeWorld world = world(
                ran(Durability.HIGH, true),
                () -> new Spoiled(log(9)) {
                    @Override
                    public long read(long from, Predicate<LogEntry> sink) throws IOException {
                        return super.read(from, entry -> sink.test(entry) && entry.index() < 7);
                    }
                },
                MemoryLogStore::new);
        StartingLog log = open(world);
        Boot.recover(log, null, Limits.DEFAULT);
        assertEquals(Loss.CORRUPTION, log.record().loss());
    }

    @Test
    void aStartThatIsCutShortIsRepeatedWhateverItHasDoneByThen() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, true));
        // Interrupted before the log was set aside: the next start finds the damaged log again.
        world.logs.add(() -> unreadable(log(9)));
        world.setAsideFails = true;
        StartingLog first = open(world);
        assertThrows(IOException.class, () -> Boot.recover(first, null, Limits.DEFAULT));
        assertEquals(Loss.CORRUPTION, first.record().loss());
        world.setAsideFails = false;
        // Interrupted after the log was set aside, before a new log was opened.
        world.logs.addAll(List.of(() -> unreadable(log(9)), BootTest::inUse));
        StartingLog second = open(world);
        assertThrows(IOException.class, () -> Boot.recover(second, null, Limits.DEFAULT));
        assertEquals(List.of(Loss.CORRUPTION), world.setAside);
        // The third start opens the new, empty log.
        world.logs.add(MemoryLogStore::new);
        StartingLog third = open(world);
        Boot.recover(third, snapshot(10, 2), Limits.DEFAULT);
        assertEquals(new LogPosition(10, 2), third.store().last());
        assertEquals(Loss.CORRUPTION, third.record().loss());
        assertEquals(1, world.setAside.size());
    }

    /** Returns a log whose reads fail without identifying the damaged entries. */
    private static LogStore unreadable(MemoryLogStore store) {
        return new Spoiled(store) {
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
    void anErrorThatIsNoDamageIsARefusalAndChangesNothing() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, true), () -> {
            throw new IOException("log: Input/output error");
        });
        IOException refused = assertThrows(IOException.class, () -> open(world));
        assertEquals("log: Input/output error", refused.getMessage());
        assertEquals(List.of(), world.setAside);
        try (NodeFile file = NodeFile.open(world.disk())) {
            assertEquals(Loss.NONE, Objects.requireNonNull(file.record()).loss());
        }
    }

    @Test
    void aLogThatIsDamagedRightAfterItWasMadeIsARefusal() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, true), BootTest::cutOff, () -> unreadable(log(0)));
        StartingLog log = open(world);
        assertThrows(CorruptLogException.class, () -> Boot.recover(log, null, Limits.DEFAULT));
        assertEquals(1, world.setAside.size());
    }

    @Test
    void aDamagedLogWithoutANodeFileIsARefusal() {
        NodeWorld world = new NodeWorld(store -> store);
        world.logs.add(BootTest::cutOff);
        String message =
                assertThrows(CorruptNodeFileException.class, () -> open(world)).getMessage();
        assertTrue(message.contains("is missing"), message);
        assertEquals(List.of(), world.setAside);
    }

    @Test
    void whatANodeHasLeftIsNotTakenOverWithoutItsNodeFile() throws IOException {
        NodeWorld log = new NodeWorld(store -> store);
        log.logs.add(() -> log(3));
        NodeWorld snapshot = new NodeWorld(store -> store);
        snapshot.disk().open("snapshots/1-7").close();
        NodeWorld remnant = new NodeWorld(store -> store);
        remnant.disk().open("remnant").close();
        for (NodeWorld left : List.of(log, snapshot, remnant)) {
            HuckException refused = assertThrows(HuckException.StorageFailed.class, left::open);
            String message = String.valueOf(refused.getMessage());
            assertTrue(message.contains("the file node") && message.contains("is missing"), message);
            assertTrue(message.contains("--readmit") && message.contains("force-config"), message);
            assertFalse(left.disk().list("").contains("node"), "nothing was changed");
        }
    }

    @Test
    void aNodeThatWasNeverFoundedForgetsNothingWithADamagedLog() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, false).withFounded(false), BootTest::cutOff, MemoryLogStore::new);
        assertEquals(Loss.NONE, open(world).record().loss());
    }

    @Test
    void aLogThatBeginsBehindTheSnapshotIsSetAsideAndTheSnapshotUsed() throws IOException {
        MemoryLogStore behind = new MemoryLogStore();
        behind.reset(new LogPosition(20, 2));
        NodeWorld world = world(ran(Durability.HIGH, true), () -> behind, MemoryLogStore::new);
        StartingLog log = open(world);
        Boot.recover(log, snapshot(10, 2), Limits.DEFAULT);
        assertEquals(List.of(Loss.CORRUPTION), world.setAside);
        assertEquals(new LogPosition(10, 2), log.store().base());
        assertEquals(
                List.of(new NodeEvent.LogSetAside(
                        "log.bad", "the log starts after index 20 but the newest readable snapshot covers only 10")),
                log.events());
    }

    @Test
    void aDamagedNodeFileIsARefusalThatSaysWhatToDo() throws IOException {
        NodeWorld world = world(ran(Durability.HIGH, true));
        try (Disk.File file = world.disk().open("node")) {
            file.write(0, new byte[(int) file.length()], 0, (int) file.length());
        }
        HuckException refused = assertThrows(HuckException.StorageFailed.class, world::open);
        assertTrue(String.valueOf(refused.getMessage()).contains("--readmit"), refused.getMessage());
    }
}
