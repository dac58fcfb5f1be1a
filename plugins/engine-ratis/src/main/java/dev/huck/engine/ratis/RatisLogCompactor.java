package dev.huck.engine.ratis;

import java.io.IOException;
import org.slf4j.LoggerFactory;

/** Lets Ratis purge its log after a snapshot that the node's disk budget has asked for. */
record RatisLogCompactor(RatisSnapshotStorage links, Runnable writeEmptyEntry) {
    /** A shorter log is not worth an entry, which would in turn call for another snapshot on a full disk. */
    private static final long MIN_PURGED_BYTES = 64 << 10;

    void purge(long logBytes) {
        if (logBytes >= MIN_PURGED_BYTES) {
            writeEmptyEntry.run(); // Ratis looks for a new snapshot only after an entry.
        }
        try {
            links.deleteOldLinks();
        } catch (IOException e) {
            LoggerFactory.getLogger("dev.huck.raft").warn("can't delete an old snapshot: {}", e.toString());
        }
    }
}
