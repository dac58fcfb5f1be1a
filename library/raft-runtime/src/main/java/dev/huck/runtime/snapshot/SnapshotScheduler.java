package dev.huck.runtime.snapshot;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.spi.LogPosition;
import dev.huck.runtime.disk.CompactableLog;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.process.ProcessResources;
import dev.huck.runtime.snapshot.file.SnapshotStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Decides when the state machine takes a snapshot, for an engine whose log does not request snapshots itself, and is
 * purged up to the newest snapshot. Also reports the size of that log to the node's disk budget. Thread-safe.
 */
public final class SnapshotScheduler {
    /** About what an engine adds to an entry in its log. */
    private static final long RECORD_OVERHEAD_BYTES = 80;

    private final ProcessResources host;
    private final LongSupplier intervalBytes;
    private final ReplicatedMachine machine;
    private List<CompletableFuture<Long>> pendingRequests = new ArrayList<>();
    private final List<Runnable> afterSaving = new ArrayList<>();
    private long bytes;
    private boolean saving;
    /** Whether the snapshot that is being saved is only a marker, which satisfies no request. */
    private boolean isSavingMarker;

    /**
     * Creates a scheduler that takes a snapshot whenever the log has grown by an interval.
     *
     * @param intervalBytes supplies the number of bytes by which the log may grow between two snapshots
     */
    public SnapshotScheduler(ProcessResources host, LongSupplier intervalBytes, ReplicatedMachine machine) {
        this.host = host;
        this.intervalBytes = intervalBytes;
        this.machine = machine;
    }

    /**
     * Takes a snapshot ahead of its interval whenever the node's disk budget asks for that.
     *
     * @param purge runs on the thread for files after each such snapshot, with the log's size in bytes before it
     */
    public void compactOnRequest(SnapshotStore files, LongConsumer purge) {
        CompactableLog log = new CompactableLog() {
            @Override
            public long appliedIndex() {
                return machine.appliedIndex();
            }

            @Override
            public boolean isStateOnDisk() {
                return machine.program().isOnDisk();
            }

            @Override
            public void compact(boolean isUrgent, Runnable then) {
                long logBytes = host.disk().logBytes();
                persist(() -> host.files().execute(() -> {
                    purge.accept(logBytes);
                    then.run();
                }));
            }
        };
        host.disk().attach(log, files);
    }

    /** Records the growth of the log in bytes, and starts a snapshot if the threshold is reached. */
    public synchronized void onLogGrown(int by) {
        bytes += by;
        if (bytes >= intervalBytes.getAsLong()) {
            persist();
        }
        host.disk().onLogGrown(by + RECORD_OVERHEAD_BYTES);
    }

    /** Starts a snapshot, or a marker of a state on disk, unless one is being saved. */
    public synchronized void persist() {
        if (!saving) {
            saving = true;
            isSavingMarker = machine.program().isOnDisk();
            machine.takeSnapshot(false);
        }
    }

    /** Like {@link #persist()}, and runs a task, which must not block, once the snapshot is saved or abandoned. */
    private synchronized void persist(Runnable then) {
        afterSaving.add(then);
        persist();
    }

    /** Whether a marker of a state on disk is being saved, after which the log is compacted. */
    public synchronized boolean isSavingMarker() {
        return isSavingMarker;
    }

    /** Starts a snapshot with data unless one is already being written, and returns a future for its index. */
    public synchronized CompletionStage<Long> take() {
        CompletableFuture<Long> done = new CompletableFuture<>();
        pendingRequests.add(done);
        if (!saving) {
            saving = true;
            machine.takeSnapshot(true);
        }
        return done;
    }

    /** Completes the pending snapshot requests after a snapshot was saved. */
    public void saved(LogPosition position) {
        host.disk().setLogBytes(host.disk().bytesSinceSnapshot());
        host.metrics().add("snapshots_taken", 1);
        end().forEach(each -> each.complete(position.index()));
    }

    /** Fails the pending snapshot requests after a snapshot could not be saved. */
    public void abandoned(String reason) {
        end().forEach(each -> each.completeExceptionally(new HuckException.Rejected("ERR " + reason)));
    }

    private synchronized List<CompletableFuture<Long>> end() {
        afterSaving.forEach(Runnable::run);
        afterSaving.clear();
        boolean wasMarker = isSavingMarker;
        isSavingMarker = false;
        bytes = 0;
        if (wasMarker && !pendingRequests.isEmpty()) {
            machine.takeSnapshot(true);
            return List.of();
        }
        List<CompletableFuture<Long>> ended = pendingRequests;
        pendingRequests = new ArrayList<>();
        saving = false;
        return ended;
    }
}
