package dev.huck.raft.core.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.memorylog.MemoryLogStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests copying a log, and comparing a log with its copy. */
class LogCopierTest {

    /**
     * Creates a log with entries 4 to 9, one of which has a different payload. The entries are long, so that they are
     * read in several chunks.
     */
    private static LogStore log(long another, int term) throws IOException {
        LogStore log = new MemoryLogStore();
        log.reset(new LogPosition(3, 1));
        for (long index = 4; index <= 9; index++) {
            byte[] payload = new byte[3 << 20];
            payload[payload.length - 1] = (byte) (index == another ? 1 : 0);
            log.append(List.of(new LogEntry(index, index == 9 ? term : 1, payload)));
        }
        return log;
    }

    private static String difference(LogStore log, LogStore copy) {
        return assertThrows(IOException.class, () -> LogCopier.compare(log, copy))
                .getMessage();
    }

    @Test
    void copyOfALogIsIdenticalToTheOriginal() throws IOException {
        LogStore copy = new MemoryLogStore();
        LogCopier.copy(log(7, 2), new LogPosition(3, 1), 9, copy);
        LogCopier.compare(log(7, 2), copy);
        assertEquals(new LogPosition(9, 2), copy.last());
    }

    @Test
    void comparisonErrorNamesTheDifference() throws IOException {
        assertTrue(difference(log(7, 1), log(8, 1)).startsWith("entry 7 differs in the copy"));
        assertTrue(difference(log(7, 1), log(7, 2)).startsWith("the copy of the log ranges from"));
        LogStore shorter = log(7, 1);
        shorter.truncatePrefix(4);
        assertTrue(difference(log(7, 1), shorter).startsWith("the copy of the log ranges from"));
    }

    @Test
    void copyFromASnapshotPositionOmitsEarlierEntries() throws IOException {
        LogStore copy = new MemoryLogStore();
        LogCopier.copy(log(7, 2), new LogPosition(6, 1), 8, copy);
        assertEquals(new LogPosition(6, 1), copy.base());
        assertEquals(new LogPosition(8, 1), copy.last());
    }
}
