package dev.huck.runtime.group.memory;

import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.MemorySharing;
import dev.huck.raft.api.MemorySharing.Grant;
import dev.huck.raft.api.MemorySharing.Usage;
import dev.huck.raft.api.Result;
import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.LocalClient;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.group.placement.BackgroundStep;
import dev.huck.runtime.group.placement.DirectoryClient;
import dev.huck.runtime.machine.ShardingHooks;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Measures the memory of one replica, and writes grants to its group. Used on the thread for groups, unless stated otherwise. */
final class ReplicaMemory {
    /** A replica is measured after it has applied entries, but at most this often. */
    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** For how long a group counts as short of memory, so that its client can try again. */
    private static final long SHORTAGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A change of size is reported at once if it exceeds the limit divided by this number. */
    private static final int SIGNIFICANCE_DIVISOR = 256;

    static final Usage UNMEASURED = new Usage(0, 0, 0, 0, 0, "", false, MemorySharing.NO_ACCESS_TIME, Map.of());

    final SharedConnectionContext context;
    final StateMachineRunner runner;
    private final DirectoryClient directory;
    private final BackgroundStep step;
    private final Runnable wake;

    private volatile Usage usage = UNMEASURED;
    private boolean isCurrent;
    private long seenShortages;
    private long shortUntil;

    /** The largest reservation that this node has sent, and has not seen applied or replaced. */
    private long sentReservation;

    // State machine thread only.
    private Usage reported = UNMEASURED;
    private boolean isPaused;
    private boolean isOutdated;

    /** @param wake asks for another pass; thread-safe */
    ReplicaMemory(
            SharedConnectionContext context, StateMachineRunner runner, DirectoryClient directory, Runnable wake) {
        this.context = context;
        this.runner = runner;
        this.directory = directory;
        this.step = new BackgroundStep(directory, wake);
        this.wake = wake;
        this.shortUntil = directory.now();
    }

    void start() {
        runner.onApplied(this::applied);
        runner.execute(this::measure);
    }

    /** State machine thread only. */
    private void applied() {
        isOutdated = isPaused;
        if (!isPaused) {
            measure();
            isPaused = true;
            runner.schedule(SAMPLE_INTERVAL_NANOS, () -> {
                isPaused = false;
                if (isOutdated) {
                    applied();
                }
            });
        }
    }

    /** State machine thread only. */
    private void measure() {
        MemorySharing sharing = ShardingHooks.memorySharing(context.machine());
        if (runner.outOfServiceError() == null && sharing != null) {
            Usage now = sharing.memoryUsage();
            usage = now;
            if (isSignificant(now)) {
                reported = now;
                wake.run();
            }
        }
    }

    private boolean isSignificant(Usage now) {
        long limit = now.maxMemory() != 0 ? now.maxMemory() : now.heapBudget();
        return (limit != 0 && Math.abs(now.bytes() - reported.bytes()) > limit / SIGNIFICANCE_DIVISOR)
                || now.shortages() != reported.shortages()
                || now.awaitedBytes() != reported.awaitedBytes()
                || !now.evictionSettings().equals(reported.evictionSettings());
    }

    /** Returns the latest measurement. Thread-safe. */
    Usage usage() {
        return usage;
    }

    /** Returns what the group needs of the heap, and may have been promised. */
    HeapShares.Claim heapClaim(Usage measured, Grant logged) {
        if (measured.shortages() != seenShortages) {
            seenShortages = measured.shortages();
            shortUntil = directory.now() + SHORTAGE_NANOS;
        }
        // A blocked write may be dropped without running again, so its wish expires too.
        boolean isShort = directory.now() - shortUntil < 0;
        return new HeapShares.Claim(
                measured.bytes(),
                Math.max(logged.reserved(), sentReservation),
                isShort ? measured.awaitedBytes() : 0,
                isShort);
    }

    /** Whether the replica has caught up since it was opened, so that its growth is due to clients. Catches up otherwise. */
    boolean isCurrentOrCatchUp() {
        if (!isCurrent && step.isIdle()) {
            step.start(catchUp().thenRun(() -> isCurrent = true));
        }
        return isCurrent;
    }

    private CompletionStage<Void> catchUp() {
        CompletableFuture<Void> measured = new CompletableFuture<>();
        return directory.onThread(runner.readBarrier()
                .passWithin(directory.settings().electionMaxNanos())
                .thenCompose(passed -> {
                    runner.execute(() -> {
                        measure();
                        measured.complete(null);
                    });
                    return measured;
                }));
    }

    /** Writes or revokes a node's grant, unless another write is in progress or the group lacks the command. */
    void write(String node, @Nullable Grant grant) {
        MemorySharing sharing = ShardingHooks.memorySharing(context.machine());
        if (!step.isIdle() || sharing == null || runner.startup().versionInUse() < sharing.firstGrantVersion()) {
            return;
        }
        sentReservation = Math.max(sentReservation, grant == null ? 0 : grant.reserved());
        LocalClient client = LocalClient.forwarding(context, runner);
        client.waitForLeaders();
        step.start(client.write(sharing.grant(node, grant))
                .thenCompose(answer -> {
                    client.close();
                    if (answer.result() instanceof Result.Error error) {
                        throw new HuckException.Busy(error.message());
                    }
                    return catchUp();
                })
                .thenRun(() -> sentReservation = 0));
    }
}
