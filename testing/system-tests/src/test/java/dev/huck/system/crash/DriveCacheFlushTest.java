package dev.huck.system.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.api.spi.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the calls of {@code FileChannel.force}, the only call of the JDK that empties the drive's cache on macOS. The
 * test only pretends to run on macOS.
 */
@Tag("ci")
class DriveCacheFlushTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "segment, HIGH, Mac OS X, 1", "segment, MEDIUM, Mac OS X, 1", "segment, HIGH, Linux, 0",
        "lmdb, HIGH, Mac OS X, 1", "lmdb, MEDIUM, Mac OS X, 2", "lmdb, HIGH, Linux, 0"
    })
    void syncedAppendFlushesTheDriveCacheOnMacOsOnly(String backend, Durability durability, String system, int flushes)
            throws IOException {
        Path events = folder.resolve("events.jfr");
        try (LogStore store = LogStoreProcesses.provider(backend).open(folder.resolve("log"), durability);
                Recording recording = new Recording()) {
            store.append(List.of(new LogEntry(1, 1, new byte[8])));
            store.sync();
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            String realSystem = System.setProperty("os.name", system);
            try {
                store.append(List.of(new LogEntry(2, 1, new byte[8])));
                store.sync();
            } finally {
                System.setProperty("os.name", realSystem);
            }
            recording.stop();
            recording.dump(events);
        }
        String log = folder.toRealPath().resolve("log").toString();
        assertEquals(
                flushes,
                RecordingFile.readAllEvents(events).stream()
                        .filter(event -> String.valueOf(event.getString("path")).startsWith(log))
                        .count());
    }
}
