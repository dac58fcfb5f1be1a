package dev.huck.runtime.disk;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.runtime.env.DiskSpace;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.storage.NodeFile;
import dev.huck.runtime.storage.NodeRecord;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Checks the node's directory periodically. Reports once if the node uses too much disk space or too little is left,
 * and again when that has improved by a tenth. Stops the node if its directory was deleted or moved: open files keep
 * working, but data written to them is lost when the process ends. Runs on the {@code files} thread; getters are
 * thread-safe.
 */
public final class DiskSpaceMonitor {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** This much free space is enough on any disk; on a small disk, a tenth of its size is enough. */
    private static final long ENOUGH_BYTES = 4L << 30;

    private final NodeEnvironment environment;
    private final EventThread files;
    private final long bound;
    private Consumer<NodeEvent> events = event -> {};
    private Runnable afterCheck = () -> {};
    private volatile Optional<DiskSpace> lastMeasurement = Optional.empty();
    private volatile DiskSpaceStatus status = DiskSpaceStatus.OK;
    /** The store id of the directory; 0 before the first check. */
    private long store;

    /** The result of a disk space check. */
    enum DiskSpaceStatus {
        /** The node is within its limit, and the disk has enough free space. */
        OK("ok"),
        /** The node uses more space than its limit. */
        BEYOND_BOUND("beyond-bound"),
        /** The file system is nearly full, whatever has filled it. */
        NEARLY_FULL("nearly-full");

        /** The name shown to users. */
        final String label;

        DiskSpaceStatus(String label) {
            this.label = label;
        }
    }

    /** Whether an earlier check found the node file, which identifies the directory's owner. */
    private boolean nodeFileSeen;

    /** How many checks in a row found the node's directory missing or replaced. */
    private int consecutiveMisses;

    /**
     * Creates a monitor that does not check until {@link #start} is called.
     *
     * @param bound bytes that the node may use; 0 for no limit
     */
    public DiskSpaceMonitor(NodeEnvironment environment, EventThread files, long bound) {
        this.environment = environment;
        this.files = files;
        this.bound = bound;
    }

    /**
     * Starts the periodic checks; does nothing in an environment without a real disk.
     *
     * @param listener receives the disk space events, on the {@code files} thread
     */
    public void start(Consumer<NodeEvent> listener) {
        events = listener;
        environment.space().ifPresent(meter -> files.execute(() -> check(meter)));
    }

    /** Sets a task that shares this monitor's timer. Call before {@link #start}. */
    public void afterEachCheck(Runnable task) {
        afterCheck = task;
    }

    private void check(DiskSpace.DiskSpaceMeter meter) {
        try {
            checkDirectoryExists();
            DiskSpace space = meter.measure();
            lastMeasurement = Optional.of(space);
            updateStatus(space);
        } catch (IOException e) {
            LOG.warn("can't determine how much disk space this node uses: {}", e.toString());
        }
        environment.checkGcPauses(); // Sharing this timer saves an idle node a wakeup.
        afterCheck.run();
        files.schedule(CHECK_INTERVAL_NANOS, () -> check(meter));
    }

    private void checkDirectoryExists() throws IOException {
        NodeFile.NodeRecordCopies there = NodeFile.readCopies(environment.disk());
        NodeRecord record = there == null ? null : there.newest();
        // The directory of another engine has no node file.
        boolean isInPlace = there == null ? !nodeFileSeen : record == null || store == 0 || record.storeId() == store;
        nodeFileSeen |= there != null;
        consecutiveMisses = isInPlace ? 0 : consecutiveMisses + 1;
        // A single miss may be caused by a disk that did not respond.
        if (consecutiveMisses > 1) {
            throw new HuckException.StorageFailed(
                    "ERR the directory of this node is " + (there == null ? "gone" : "now another node's")
                            + ": it was deleted or moved while the node was running, so new writes no longer reach it."
                            + " If it was moved, put it back and start the node; if it is lost, start it with an empty"
                            + " one, --join and --readmit",
                    null);
        }
        store = record == null || !isInPlace ? store : record.storeId();
    }

    private void updateStatus(DiskSpace space) {
        DiskSpaceStatus before = status;
        DiskSpaceStatus now = classify(space, bound, before);
        if (now == before) {
            return;
        }
        status = now;
        switch (now) {
            case NEARLY_FULL ->
                LOG.warn(
                        "the disk of this node is nearly full: {} MiB of {} are left, and this node uses {}. Before the"
                                + " disk is full, this node refuses new data or stops: free some space, or move the node to a larger disk",
                        space.free() >> 20,
                        space.total() >> 20,
                        space.used() >> 20);
            case BEYOND_BOUND ->
                LOG.warn(
                        "this node uses {} MiB on disk, more than the {} of --disk-warning: RAFTSNAPSHOT and"
                                + " RAFTSHRINKLOG reduce that, and a log.bad in its directory can be deleted once the node"
                                + " is healthy",
                        space.used() >> 20,
                        bound >> 20);
            case OK -> LOG.info("this node has enough disk space again: {} MiB", space.free() >> 20);
        }
        events.accept(
                now == DiskSpaceStatus.OK
                        ? new NodeEvent.SpaceBack(space.free())
                        : new NodeEvent.SpaceLow(now == DiskSpaceStatus.NEARLY_FULL, space.used(), space.free()));
    }

    /** Returns the status for a measurement. The previous status is needed for hysteresis. */
    static DiskSpaceStatus classify(DiskSpace space, long bound, DiskSpaceStatus before) {
        long enough = Math.min(space.total() / 10, ENOUGH_BYTES);
        long wanted = before == DiskSpaceStatus.NEARLY_FULL ? enough + enough / 10 : enough;
        if (space.free() < wanted) {
            return DiskSpaceStatus.NEARLY_FULL;
        }
        long allowed = before == DiskSpaceStatus.BEYOND_BOUND ? bound - bound / 10 : bound;
        return bound > 0 && space.used() > allowed ? DiskSpaceStatus.BEYOND_BOUND : DiskSpaceStatus.OK;
    }

    /** Returns the name of the status found by the last check. */
    public String state() {
        return status.label;
    }

    /** The last measurement; empty before the first check, and where there is no disk. */
    public Optional<DiskSpace> space() {
        return lastMeasurement;
    }
}
