package dev.huck.raft.core.replica.recovery;

import static dev.huck.raft.core.replica.recovery.StartupFixtures.record;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Options;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.cluster.HardState;
import dev.huck.runtime.entry.Checksums;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.process.ProductionEnvironment;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import dev.huck.runtime.storage.NodeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repairs a directory whose log is missing: the log store in memory always opens an empty log. */
class OfflineRecoveryTest {
    @TempDir
    Path directory;

    private ProductionEnvironment environment;
    private NodeFile file;

    @BeforeEach
    void openDirectory() throws IOException {
        environment = new ProductionEnvironment(
                Options.builder().directory(directory).backend("memory").build(), failure -> {});
        file = NodeFile.open(environment.disk());
    }

    @AfterEach
    void closeDirectory() throws IOException {
        file.close();
        environment.close();
    }

    @ParameterizedTest
    @CsvSource({"true, CORRUPTION", "false, NONE"})
    void missingLogIsRecordedAsALossOnlyIfTheNodeHadEntries(boolean founded, DataLossCause loss) throws IOException {
        file.write(record(2, 9, founded));
        OfflineRecovery.open(environment, file).close();
        assertEquals(loss, file.record().loss());
    }

    @Test
    void logContinuesAfterTheNewestIntactSnapshot() throws IOException {
        file.write(record(2, 9, true));
        saveSnapshot(5, 3);
        String newest = saveSnapshot(8, 4);
        try (Disk.File damaged = environment.disk().open(newest)) {
            damaged.write(damaged.length() - 50, new byte[] {1}, 0, 1);
        }

        try (StartupLogRecovery log = OfflineRecovery.open(environment, file)) {
            assertEquals(new LogPosition(5, 3), log.store().last());
            assertEquals(new HardState(3, 0), log.record().hardState());
        }
    }

    @Test
    void snapshotOfANewerFormatFailsTheRepairAndChangesNothing() throws IOException {
        file.write(record(2, 9, true));
        String name = saveSnapshot(5, 3);
        byte[] header = ByteBuffer.allocate(52)
                .put("HUCKSNAP".getBytes(StandardCharsets.US_ASCII))
                .putInt(99)
                .array();
        Files.write(directory.resolve(name), Checksums.putTrailer(header));

        IOException refused = assertThrows(IOException.class, () -> OfflineRecovery.open(environment, file));

        assertTrue(String.valueOf(refused.getMessage()).contains("has format 99"), refused::toString);
        assertEquals(List.of(name), environment.disk().list("snapshots"));
        assertEquals(record(2, 9, true), file.record());
    }

    /** Returns the name of the new file. */
    private String saveSnapshot(long index, long term) throws IOException {
        try (SnapshotStore snapshots = SnapshotStore.open(environment.disk(), 2)) {
            return snapshots
                    .save(new LogPosition(index, term), Configuration.EMPTY, 0, 0, out -> out.write(new byte[100]))
                    .name();
        }
    }
}
