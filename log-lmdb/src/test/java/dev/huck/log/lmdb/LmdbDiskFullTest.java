package dev.huck.log.lmdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.testkit.log.DiskFullContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the LMDB store on a file system that fills up. Needs root on Linux. */
class LmdbDiskFullTest extends DiskFullContract {
    @Override
    protected LogStore open(Path directory) throws IOException {
        return new LmdbLogStoreProvider().open(directory, Durability.HIGH);
    }

    /** LMDB's lock file is sparse by default, and writing to its memory map on a full disk would kill the process. */
    @Test
    void repairFailsOnAFullDiskAndSucceedsOnceSpaceIsFreed() throws IOException {
        Path directory = directory();
        try (LogStore store = open(directory)) {
            for (int i = 1; i <= 100; i++) {
                store.append(List.of(new LogEntry(i, 1, ("entry-" + i + "-".repeat(900)).getBytes(US_ASCII))));
            }
        }
        Path file = directory.resolve(LmdbEnvironment.DATA_FILE);
        byte[] bytes = Files.readAllBytes(file);
        int page = new String(bytes, ISO_8859_1).indexOf("entry-50-") / 4096 * 4096;
        bytes[page + 10] = -1; // Corrupts the page's flags.
        Files.write(file, bytes);
        Path filler = fillDisk(0);
        IOException full = assertThrows(IOException.class, () -> open(directory));
        assertTrue(
                full.getMessage().contains("is damaged") && full.getMessage().contains("disk full"), full::getMessage);
        Files.delete(filler);
        try (LogStore store = open(directory)) {
            assertEquals(100, store.last().index());
        }
    }
}
