package dev.huck.runtime.comparison;

import dev.huck.raft.api.ComparableState;
import dev.huck.raft.api.Snapshot;
import dev.huck.raft.api.StateChecksum;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.machine.DiskStateKeeper;
import dev.huck.runtime.machine.ReplicatedState;
import dev.huck.runtime.process.ChecksumCost;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Captures the state on the state machine thread, and computes its checksum on the thread for snapshots. A failure only
 * keeps this replica out of one comparison. State machine thread only.
 */
public final class ChecksumComputer {
    private static final Logger LOG = EngineLogger.of(ChecksumComputer.class);

    private final ReplicatedState state;
    private final EventThread snapshotThread;
    private final BooleanSupplier isWritingSnapshot;
    private final LongSupplier clock;
    private final ChecksumCost cost;
    private @Nullable StateChecksum running;

    /** Whether the state machine offers its state; null until it has been asked. */
    private @Nullable Boolean isOffered;

    public ChecksumComputer(
            ReplicatedState state,
            EventThread snapshotThread,
            BooleanSupplier isWritingSnapshot,
            LongSupplier clock,
            ChecksumCost cost) {
        this.state = state;
        this.snapshotThread = snapshotThread;
        this.isWritingSnapshot = isWritingSnapshot;
        this.clock = clock;
        this.cost = cost;
    }

    /** Whether the state machine offers its state. The first call may capture the state to find that out. */
    public boolean isOffered() {
        if (isOffered == null) {
            Snapshot captured = capture(new StateChecksum());
            if (captured != null) {
                discard(captured);
            }
        }
        return !isKnownToBeUnsupported();
    }

    /** Whether the state machine has been asked for its state, and has not offered it. */
    public boolean isKnownToBeUnsupported() {
        return Boolean.FALSE.equals(isOffered);
    }

    /**
     * Begins to compute the checksum of the current state, and cancels the previous checksum. Call between two entries.
     *
     * @param done called on the thread for snapshots, with null if the checksum has failed or was cancelled
     * @return false if the state can't be captured, so that {@code done} is not called
     */
    public boolean start(Consumer<@Nullable StateChecksum> done) {
        cancel();
        long captureStart = clock.getAsLong();
        StateChecksum checksum = new StateChecksum();
        Snapshot captured = capture(checksum);
        if (captured == null) {
            return false;
        }
        long captureNanos = clock.getAsLong() - captureStart;
        cost.set(Math.max(cost.replicaNanos(), captureNanos));
        running = checksum;
        snapshotThread.execute(() -> {
            long start = clock.getAsLong();
            boolean isComplete = compute(captured);
            if (isComplete) {
                cost.set(captureNanos + clock.getAsLong() - start);
            }
            done.accept(isComplete ? checksum : null);
        });
        return true;
    }

    /** Ends the current computation soon, which releases the captured state. */
    public void cancel() {
        if (running != null) {
            running.cancel();
            running = null;
        }
    }

    /** Returns a snapshot that writes nothing but adds the state to the checksum, so that a store can cancel it like any other. */
    private @Nullable Snapshot capture(StateChecksum checksum) {
        DiskStateKeeper disk = state.disk();
        if (isKnownToBeUnsupported() || (disk != null && isWritingSnapshot.getAsBoolean())) {
            return null; // A store has one checkpoint at a time.
        }
        if (disk != null) {
            disk.cancelCheckpoint();
            state.commit();
        }
        ComparableState comparable;
        try {
            comparable = state.machine().comparableState().orElse(null);
        } catch (Throwable e) {
            LOG.warn("can't capture the state at index {}, so it is not compared with other nodes", state.index(), e);
            return null;
        }
        isOffered = comparable != null;
        if (comparable == null) {
            return null;
        }
        Snapshot captured = new Snapshot() {
            @Override
            public void writeTo(DataOutput ignored) throws IOException {
                comparable.addTo(checksum);
            }

            @Override
            public void discard() {
                comparable.discard();
            }
        };
        return disk == null ? captured : disk.track(captured, checksum::cancel);
    }

    private static boolean compute(Snapshot captured) {
        try {
            captured.writeTo(new DataOutputStream(OutputStream.nullOutputStream()));
            return true;
        } catch (CancellationException | InterruptedIOException e) {
            LOG.debug("cancelled a checksum: {}", e.getMessage());
        } catch (Throwable e) {
            LOG.warn("can't compute the checksum of the state, so it is not compared with other nodes", e);
        } finally {
            discard(captured);
        }
        return false;
    }

    private static void discard(Snapshot captured) {
        try {
            captured.discard();
        } catch (RuntimeException e) {
            LOG.warn("can't discard a captured state", e);
        }
    }
}
