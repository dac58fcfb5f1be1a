package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.consensus.RaftEffect;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.storage.SalvagedTailFile;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the salvaged tail of a damaged log on the file thread, and deletes the salvaged tail once the log is complete
 * again.
 */
public final class SalvagedTailReader {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");

    private final EventThread fileThread;
    private final Consumer<RaftEvent> events;
    private @Nullable SalvagedTailFile file;

    public SalvagedTailReader(@Nullable SalvagedTailFile file, EventThread fileThread, Consumer<RaftEvent> events) {
        this.file = file;
        this.fileThread = fileThread;
        this.events = events;
    }

    public void read(RaftEffect.ReadSalvagedTail read) {
        fileThread.execute(() -> events.accept(new RaftEvent.SalvagedTailRead(read.token(), readNow(read))));
    }

    /** Returns no entries if the salvaged tail can't be read; the node then fetches them from other nodes. */
    private List<LogEntry> readNow(RaftEffect.ReadSalvagedTail read) {
        try {
            return file == null ? List.of() : file.read(read.from(), read.maxBytes());
        } catch (IOException e) {
            LOG.warn(
                    "can't read the entries salvaged from the damaged log (the file 'remnant'), asking other nodes instead: {}",
                    e.getMessage());
            return List.of();
        }
    }

    public void delete() {
        fileThread.execute(() -> release(SalvagedTailFile::delete));
    }

    public void close() {
        fileThread.execute(() -> release(SalvagedTailFile::close));
    }

    /** Closes or deletes the file. */
    private interface FileAction {
        void of(SalvagedTailFile file) throws IOException;
    }

    private void release(FileAction end) {
        SalvagedTailFile last = file;
        file = null;
        if (last != null) {
            try {
                end.of(last);
            } catch (IOException e) {
                LOG.warn(
                        "can't remove the file 'remnant' of the damaged log; it stays until the next start: {}",
                        e.getMessage());
            }
        }
    }
}
