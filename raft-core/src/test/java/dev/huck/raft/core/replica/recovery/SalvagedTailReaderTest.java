package dev.huck.raft.core.replica.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.storage.SalvagedTailFile;
import dev.huck.runtime.testing.ManualEventThread;
import dev.huck.runtime.testing.MemoryDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SalvagedTailReaderTest {
    @Test
    void readAfterTheSalvagedTailIsDeletedFindsNoEntries() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (SalvagedTailFile.Writer tail =
                new SalvagedTailFile.Writer(disk, LogPosition.START, new LogPosition(1, 1))) {
            tail.add(new LogEntry(1, 1, LogEntryCodec.noop(0)));
            tail.publish();
        }
        ManualEventThread files = new ManualEventThread();
        List<Integer> counts = new ArrayList<>();
        SalvagedTailReader reader = new SalvagedTailReader(
                SalvagedTailFile.open(disk),
                files,
                event -> counts.add(
                        ((RaftEvent.SalvagedTailRead) event).entries().size()));

        reader.read(new RaftEffect.ReadSalvagedTail(1, 1, 1_000));
        reader.delete();
        reader.read(new RaftEffect.ReadSalvagedTail(2, 1, 1_000));
        files.run();

        assertEquals(List.of(1, 0), counts);
        assertFalse(SalvagedTailFile.existsIn(disk));
    }
}
