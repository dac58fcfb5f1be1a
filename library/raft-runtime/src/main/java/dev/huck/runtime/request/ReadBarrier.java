package dev.huck.runtime.request;

import dev.huck.raft.api.HuckException;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.env.NodeEnvironment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Waits until the local state contains every acknowledged write, as a linearizable read does, without writing to the
 * log. The checks run on the state machine thread between batches, when the applied index is published.
 *
 * @param timeoutNanos how long to wait for the leader's confirmation and for the missing entries
 */
public record ReadBarrier(
        NodeEnvironment environment,
        EventThread thread,
        StalenessTracker staleness,
        Proposer proposer,
        long timeoutNanos) {
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long FIRST_RECHECK_NANOS = TimeUnit.MICROSECONDS.toNanos(250);

    /** Returns a stage that completes when the state is up to date as of this call. Thread-safe. */
    public CompletionStage<Void> pass() {
        return pass(
                timeoutNanos,
                RECHECK_NANOS,
                "ask another node. For a snapshot of possibly old data, use SAVE and RAFT SNAPSHOT LIST");
    }

    /** Like {@link #pass()}, but checks more often at first, for a client that expects a fast reply. Thread-safe. */
    public CompletionStage<Void> passWithin(long nanos) {
        return pass(nanos, FIRST_RECHECK_NANOS, "ask another node, or see RAFT HEALTH");
    }

    private CompletionStage<Void> pass(long within, long recheck, String advice) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        long since = environment.nanoTime();
        thread.execute(() -> check(since, within, recheck, advice, passed));
        return passed;
    }

    private void check(long since, long within, long recheck, String advice, CompletableFuture<Void> passed) {
        if (staleness.isFreshAsOf(since)) {
            passed.complete(null);
        } else if (environment.nanoTime() - since > within) {
            passed.completeExceptionally(new HuckException.Busy(
                    "CLUSTERDOWN no leader has confirmed that this node has the latest writes: " + advice));
        } else {
            if (!staleness.willBeFreshAsOf(since)) {
                proposer.requestCommitIndex();
            }
            thread.schedule(recheck, () -> check(since, within, Math.min(2 * recheck, RECHECK_NANOS), advice, passed));
        }
    }
}
