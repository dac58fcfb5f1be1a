package dev.huck.raft.core.replica.loop;

import dev.huck.raft.core.consensus.Raft;
import dev.huck.raft.core.consensus.RaftEvent;
import dev.huck.runtime.disk.CompactableLog;
import dev.huck.runtime.engine.ReplicatedMachine;
import dev.huck.runtime.env.BatchExecutor;
import java.util.function.Consumer;

/** Compacts the log ahead of its snapshot interval, when the node's disk budget asks for that. Thread-safe. */
final class LogCompactor implements CompactableLog {
    private final Raft raft;
    private final Consumer<RaftEvent> step;
    private final BatchExecutor loop;
    private final ReplicatedMachine machine;
    private final SnapshotCoordinator snapshotCoordinator;
    private final LogWriter writer;

    LogCompactor(
            Raft raft,
            Consumer<RaftEvent> step,
            BatchExecutor loop,
            ReplicatedMachine machine,
            SnapshotCoordinator snapshotCoordinator,
            LogWriter writer) {
        this.raft = raft;
        this.step = step;
        this.loop = loop;
        this.machine = machine;
        this.snapshotCoordinator = snapshotCoordinator;
        this.writer = writer;
    }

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
        Runnable steps = () -> takeSnapshot(isUrgent, () -> truncate(isUrgent, then));
        if (isUrgent) {
            truncate(true, steps); // The snapshot may need the space.
        } else {
            steps.run();
        }
    }

    private void takeSnapshot(boolean isUrgent, Runnable then) {
        loop.execute(() -> {
            if (appliedIndex() > raft.snapshot().index()) {
                snapshotCoordinator.capture(then);
                return;
            }
            if (!isUrgent) {
                // Only entries that two snapshots cover are removed, and a second snapshot needs another entry.
                machine.requestTick();
            }
            then.run();
        });
    }

    private void truncate(boolean isUrgent, Runnable then) {
        loop.execute(() -> {
            // The core does not know if its newest snapshot has been set aside as damaged.
            if (snapshotCoordinator.covers(raft.snapshot().index())) {
                step.accept(new RaftEvent.CompactionRequested(!isUrgent));
            }
            // The truncation reaches the log's writer at the end of this iteration, and the next task follows it.
            loop.thread().execute(() -> writer.releaseSpace(isUrgent, then));
        });
    }
}
