package dev.huck.raft.core.replica.loop;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.storage.DataDirectoryIncarnation;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Assertions;

/** Creates log writers for the tests of this package. */
final class LogWriterFixture {
    private LogWriterFixture() {}

    /** Returns the record of a node that has already written to its log. */
    static NodeRecord record(Durability level) {
        return new NodeRecord(
                7,
                "n",
                9,
                "host:1",
                new HardState(1, 9),
                new DataDirectoryIncarnation(1, 2),
                true,
                true,
                false,
                DataLossCause.NONE,
                NodeRecord.ALL,
                "boot",
                level,
                Map.of());
    }

    /** Returns a writer whose events are dropped, and that must not fail. */
    static LogWriter writer(ProcessResources host, LogStore store) throws IOException {
        return new LogWriter(
                host, store, NodeFile.open(new MemoryDisk()), record(Durability.HIGH), event -> {}, Assertions::fail);
    }
}
