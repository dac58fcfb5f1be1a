package dev.huck.raft.core.replica.recovery;

import static dev.huck.raft.core.replica.recovery.StartupFixtures.lastRun;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.log;
import static dev.huck.raft.core.replica.recovery.StartupFixtures.world;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Durability;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.testing.DelegatingLogStore;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Store 9 has created a cluster by accident, and may give it up only while that cluster has no data. */
class UnusedClusterMarkerTest {
    private static final NodeRecord FOUNDER = lastRun(Durability.HIGH, true).withSeen(Map.of());

    private final MemoryLogStore store = log(2);
    private final NodeTestEnvironment world = world(FOUNDER);

    UnusedClusterMarkerTest() throws IOException {}

    private boolean mark() throws IOException {
        return UnusedClusterMarker.markIfUnused(world.disk(), store, FOUNDER.storeId());
    }

    private boolean isMarked() throws IOException {
        return world.disk().list("").contains("node.unused");
    }

    private void appendCommand() throws IOException {
        store.append(List.of(new LogEntry(3, 1, LogEntryCodec.commands(0, 0, List.of(Command.of("inc"))))));
    }

    private NodeRecord restart() throws IOException {
        world.logs.add(() -> new DelegatingLogStore(store) {
            @Override
            public void close() {}
        });
        try (NodeFile file = NodeFile.open(world.disk());
                StartupLogRecovery log = StartupLogRecovery.open(world, file, Durability.HIGH)) {
            return NodeStartup.loadOrCreateIdentity(
                    world, Options.builder().build(), file, file.record(), log, "host:1");
        }
    }

    private void assertRestartAbandonsTheCluster() throws IOException {
        NodeRecord after = restart();
        assertEquals(0, after.clusterId());
        assertNotEquals(FOUNDER.storeId(), after.storeId());
        assertEquals(DataLossCause.NONE, after.loss());
        assertEquals(LogPosition.START, store.last());
        assertFalse(isMarked());
    }

    private void assertRestartKeepsTheCluster() throws IOException {
        LogPosition last = store.last();
        NodeRecord after = restart();
        assertEquals(FOUNDER.clusterId(), after.clusterId());
        assertEquals(FOUNDER.storeId(), after.storeId());
        assertEquals(last, store.last());
        assertFalse(isMarked());
    }

    @Test
    void markedNodeRestartsWithoutAClusterAndWithANewIdentity() throws IOException {
        assertTrue(mark());
        assertRestartAbandonsTheCluster();
    }

    @Test
    void startThatWasInterruptedAfterEmptyingTheLogIsRepeated() throws IOException {
        assertTrue(mark());
        store.truncateSuffix(1);
        assertRestartAbandonsTheCluster();
    }

    @Test
    void clusterWithACommandIsNotMarked() throws IOException {
        appendCommand();
        assertFalse(mark());
        assertFalse(isMarked());
    }

    @Test
    void clusterWithASnapshotIsNotMarked() throws IOException {
        world.disk().open("snapshots/1-2").close();
        assertFalse(mark());
    }

    @Test
    void clusterWithACompactedLogIsNotMarked() throws IOException {
        store.truncatePrefix(1);
        assertFalse(mark());
    }

    @Test
    void commandThatArrivesAfterTheMarkKeepsTheCluster() throws IOException {
        assertTrue(mark());
        appendCommand();
        assertRestartKeepsTheCluster();
    }

    @Test
    void nodeThatMayHaveLostEntriesKeepsItsCluster() throws IOException {
        assertTrue(mark());
        try (NodeFile file = NodeFile.open(world.disk())) {
            file.write(FOUNDER.withLoss(DataLossCause.POWER));
        }
        assertRestartKeepsTheCluster();
    }

    @Test
    void nodeWithASalvagedTailKeepsItsCluster() throws IOException {
        assertTrue(mark());
        try (SalvagedTailFile.Writer tail =
                new SalvagedTailFile.Writer(world.disk(), store.last(), new LogPosition(3, 1))) {
            tail.publish();
        }
        assertRestartKeepsTheCluster();
    }
}
