package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.CorruptLogException;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.testing.NodeTestEnvironment;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.memorylog.MemoryLogStore;
import dev.huck.runtime.snapshot.file.SnapshotStore.SnapshotInfo;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The node files, logs and snapshots that an earlier run of store 9 has left. */
final class StartupFixtures {
    /** A log that is too damaged to open. */
    static final NodeTestEnvironment.LogOpener TRUNCATED_LOG = () -> {
        throw new CorruptLogException("log: was cut off", 0);
    };

    private StartupFixtures() {}

    static NodeRecord record(long term, long vote, boolean founded) {
        return new NodeRecord(
                7,
                "n",
                9,
                "host:1",
                new HardState(term, vote),
                new DataDirectoryIncarnation(1, 2),
                true,
                founded,
                false,
                DataLossCause.NONE,
                NodeRecord.ALL,
                "boot",
                Durability.HIGH,
                Map.of(17L, new DataDirectoryIncarnation(1, 1)));
    }

    static SnapshotInfo snapshot(long index, long term) {
        return new SnapshotInfo(new LogPosition(index, term), Configuration.EMPTY, 0, 100, "snapshots/x", 0, false);
    }

    static NodeRecord lastRun(Durability durability, boolean clean) {
        return record(2, 9, true).withLastDurability(durability).withClean(clean);
    }

    /** Returns an environment whose node has run before, and that opens the given logs in order. */
    static NodeTestEnvironment world(NodeRecord before, NodeTestEnvironment.LogOpener... logs) throws IOException {
        NodeTestEnvironment world = new NodeTestEnvironment(store -> store);
        try (NodeFile file = NodeFile.open(world.disk())) {
            file.write(before);
        }
        world.logs.addAll(List.of(logs));
        return world;
    }

    static StartupLogRecovery open(NodeTestEnvironment world) throws IOException {
        return StartupLogRecovery.open(world, NodeFile.open(world.disk()), Durability.HIGH);
    }

    static MemoryLogStore log(int entries) throws IOException {
        MemoryLogStore store = new MemoryLogStore();
        for (int i = 1; i <= entries; i++) {
            store.append(List.of(new LogEntry(i, 1, LogEntryCodec.noop(i))));
        }
        return store;
    }
}
