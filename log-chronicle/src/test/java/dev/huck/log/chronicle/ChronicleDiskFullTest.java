package dev.huck.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.DiskFullContract;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests the Chronicle store on a file system that fills up. Needs root on Linux. */
class ChronicleDiskFullTest extends DiskFullContract {
    @Override
    protected LogStore open(Path directory) throws IOException {
        return ChronicleTestLogs.open(directory);
    }

    @Override
    protected int insufficientBytes() {
        return 2 << 20;
    }

    @Test
    void reopeningALogThatFilledTheDiskReportsTheFullDisk() throws IOException {
        try (LogStore store = open(directory())) {
            appendUntilFailure(store);
        }

        IOException full = assertThrows(IOException.class, () -> open(directory()));
        assertTrue(full.getMessage().startsWith("disk full: "), full::getMessage);
    }
}
