package dev.huck.raft.core.replica.recovery;

import dev.huck.raft.api.spi.LogStore;
import dev.huck.runtime.cluster.DataLossCause;
import dev.huck.runtime.entry.LogEntryCodec;
import dev.huck.runtime.env.Disk;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a node abandon a cluster that it created and that has never had a command or a second member. The running node
 * only writes a marker file and stops. The next start checks the log again, as a write may have arrived in between, and
 * then continues as a node without a cluster. The marker is removed last, so an interrupted start is repeated.
 */
public final class UnusedClusterMarker {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final String MARKER_FILE = "node.unused";

    private UnusedClusterMarker() {}

    /**
     * Writes the marker file if the cluster is unused.
     *
     * @param self this node's store id
     * @return whether the cluster is unused
     */
    public static boolean markIfUnused(Disk disk, LogStore store, long self) throws IOException {
        if (!isUnused(disk, store, self)) {
            return false;
        }
        try (Disk.File file = disk.open(MARKER_FILE)) {
            file.force();
        }
        disk.forceFolder("");
        return true;
    }

    /**
     * Empties the log if the marker file exists and the cluster is still unused. The caller must then give the node a
     * new identity, and afterwards call {@link #removeMarker}.
     *
     * @return whether the cluster was abandoned
     */
    public static boolean abandonIfMarked(Disk disk, @Nullable NodeRecord record, StartupLogRecovery log)
            throws IOException {
        if (record == null || !record.seen().isEmpty() || !disk.list("").contains(MARKER_FILE)) {
            return false;
        }
        boolean isIntact = record.loss() == DataLossCause.NONE && log.salvagedTail() == null;
        if (!isIntact || !isUnused(disk, log.store(), record.storeId())) {
            LOG.warn("this node keeps its own cluster after all: it has been used since the node tried to give it up");
            removeMarker(disk);
            return false;
        }
        if (log.store().last().index() > 0) {
            log.store().truncateSuffix(1);
        }
        log.sync();
        LOG.info("this node has given up the cluster that it had created, which had no data");
        return true;
    }

    /** Deletes the marker file. */
    public static void removeMarker(Disk disk) throws IOException {
        disk.delete(MARKER_FILE);
        disk.forceFolder("");
    }

    private static boolean isUnused(Disk disk, LogStore store, long self) throws IOException {
        if (store.base().index() > 0 || !disk.list("snapshots").isEmpty()) {
            return false;
        }
        long[] unused = {0};
        store.read(1, entry -> {
            boolean isUse = LogEntryCodec.showsUse(entry, self);
            unused[0] += isUse ? 0 : 1;
            return !isUse;
        });
        return unused[0] == store.last().index();
    }
}
