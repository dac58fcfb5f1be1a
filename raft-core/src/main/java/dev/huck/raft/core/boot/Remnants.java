package dev.huck.raft.core.boot;

import dev.huck.raft.api.spi.LogEntry;
import dev.huck.raft.core.consensus.Effect;
import dev.huck.raft.core.consensus.Event;
import dev.huck.raft.core.env.Stage;
import dev.huck.raft.core.storage.RemnantFile;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the salvaged tail of a damaged log on the file thread, and deletes the salvaged tail once the log is complete
 * again.
 */
public final class Remnants {
    private static final Logger LOG = LoggerFactory.getLogger("dev.huck.raft");

    private final Stage files;
    private final Consumer<Event> events;
    private @Nullable RemnantFile file;

    public Remnants(@Nullable RemnantFile file, Stage files, Consumer<Event> events) {
        this.file = file;
        this.files = files;
        this.events = events;
    }

    public void read(Effect.ReadRemnant read) {
        files.execute(() -> events.accept(new Event.RemnantRead(read.token(), readNow(read))));
    }

    /** Returns no entries if the salvaged tail can't be read; the node then fetches them from other nodes. */
    private List<LogEntry> readNow(Effect.ReadRemnant read) {
        try {
            return file == null ? List.of() : file.read(read.from(), read.maxBytes());
        } catch (IOException e) {
            LOG.warn("can't read the entries salvaged from the damaged log (the file 'remnant'), asking other nodes instead: {}", e.getMessage());
            return List.of();
        }
    }

    public void delete() {
        files.execute(() -> end(RemnantFile::delete));
    }

    public void close() {
        files.execute(() -> end(RemnantFile::close));
    }

    /** Closes or deletes the file. */
    private interface End {
        void of(RemnantFile file) throws IOException;
    }

    private void end(End end) {
        RemnantFile last = file;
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
