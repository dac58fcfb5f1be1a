package dev.huck.log.chronicle;

import dev.huck.raft.api.Durability;
import dev.huck.raft.api.spi.LogStore;
import dev.huck.raft.api.spi.LogStoreProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Opens logs on Chronicle Queue. Chronicle needs JVM flags; if any are missing, the error message lists them. */
public final class ChronicleLogStoreProvider implements LogStoreProvider {
    // The segment size matters because disk space is released only in whole segments.
    private static final String SEGMENT_BYTES = "huck.log.chronicle.segment-bytes";
    private static final long DEFAULT_SEGMENT_BYTES = 64 << 20;

    /** Called by {@link java.util.ServiceLoader}. */
    public ChronicleLogStoreProvider() {}

    @Override
    public String name() {
        return "chronicle";
    }

    @Override
    public boolean isDurable() {
        return true;
    }

    @Override
    public boolean existsIn(Path directory) {
        // The sync marker alone counts as a log: missing segments must be reported as damage, not replaced by an empty
        // log.
        try {
            return Files.exists(directory.resolve(ChronicleSyncMarker.FILE))
                    || !ChronicleSegment.queues(directory).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public LogStore open(Path directory, Durability durability) throws IOException {
        return ChronicleLogStore.open(directory, ChronicleDiskOperations.REAL, segmentBytes());
    }

    /** Returns the size of new segments, in bytes. */
    static long segmentBytes() {
        return Math.max(1, Long.getLong(SEGMENT_BYTES, DEFAULT_SEGMENT_BYTES));
    }
}
