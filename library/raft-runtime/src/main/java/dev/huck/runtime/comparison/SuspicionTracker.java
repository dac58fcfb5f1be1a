package dev.huck.runtime.comparison;

import dev.huck.runtime.env.Disk;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.storage.SuspicionFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Remembers across restarts that this replica's state differs from another's, because the members that have shown the difference
 * may be down then. The {@link StateChooser} ends the suspicion. Only the state machine thread changes it.
 */
public final class SuspicionTracker {
    private static final Logger LOG = EngineLogger.of(SuspicionTracker.class);

    private final Disk disk;
    private volatile @Nullable SuspicionFile current;
    private volatile boolean isFromEarlierRun;

    public SuspicionTracker(Disk disk) {
        this.disk = disk;
        try {
            current = SuspicionFile.read(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        isFromEarlierRun = current != null;
    }

    /** @param logged the last index in this node's log, which an operator may have cut before the difference */
    void start(long logged) {
        SuspicionFile found = current;
        if (found != null) {
            LOG.warn("this node's state differed from that on other nodes before this start (see RAFT HEALTH)");
            current = new SuspicionFile(Math.min(found.index(), logged + 1), found.isOutlier(), found.isInChecksum());
        }
    }

    @Nullable
    SuspicionFile current() {
        return current;
    }

    /** Returns the suspicion if it has lasted since before this node's start; otherwise null. */
    @Nullable
    SuspicionFile fromEarlierRun() {
        return isFromEarlierRun ? current : null;
    }

    /** Whether a majority had found this replica wrong before this node's start, and nothing has refuted that. */
    public boolean wasOutlier() {
        SuspicionFile earlier = fromEarlierRun();
        return earlier != null && earlier.isOutlier();
    }

    /** Adds a difference to the suspicion, durably. A failure is only logged, because the replica must still act on the difference. */
    void record(long index, boolean isOutlier, boolean isInChecksum) {
        SuspicionFile before = current;
        SuspicionFile after = before == null
                ? new SuspicionFile(index, isOutlier, isInChecksum)
                : new SuspicionFile(
                        Math.max(index, before.index()),
                        isOutlier || before.isOutlier(),
                        isInChecksum || before.isInChecksum());
        if (!after.equals(before)) {
            current = after;
            try {
                after.write(disk);
            } catch (IOException e) {
                LOG.error("can't record that this node's state differs, so it may serve that state after a restart", e);
            }
        }
    }

    void clear() {
        current = null;
        isFromEarlierRun = false;
        try {
            SuspicionFile.delete(disk);
        } catch (IOException e) {
            LOG.warn("can't record that this node's state no longer differs: {}", e.getMessage());
        }
    }
}
