package dev.huck.runtime.redis;

import dev.huck.runtime.apply.StateMachineRunner;
import dev.huck.runtime.connection.SharedConnectionContext;
import dev.huck.runtime.engine.ClusterAdmin;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Waits until the other members have applied all entries that this node has applied. A member that is down or far behind is not awaited. */
final class PeerApplyBarrier {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final SharedConnectionContext context;
    private final StateMachineRunner runner;
    private final long startedAt;
    private final CompletableFuture<Void> passed = new CompletableFuture<>();

    PeerApplyBarrier(SharedConnectionContext context, StateMachineRunner runner) {
        this.context = context;
        this.runner = runner;
        this.startedAt = context.clock().getAsLong();
    }

    /** Returns a stage that never fails. */
    CompletionStage<Void> pass() {
        runner.execute(() -> poll(runner.currentIndex()));
        return passed;
    }

    /** Returns the applied indexes of the other members that answer in time. */
    private CompletionStage<List<Long>> appliedIndexesOfPeers() {
        ClusterAdmin cluster = context.cluster();
        return cluster.askPeers(ClusterAdmin.APPLIED_INDEX)
                .thenApply(answers -> answers.stream().map(Long::valueOf).toList());
    }

    private void poll(long index) {
        appliedIndexesOfPeers().whenComplete((indexes, failure) -> {
            boolean isLagging = failure == null && indexes.stream().anyMatch(applied -> applied < index);
            if (isLagging && context.clock().getAsLong() - startedAt < TIMEOUT_NANOS) {
                runner.schedule(RETRY_NANOS, () -> poll(index));
            } else {
                passed.complete(null);
            }
        });
    }
}
