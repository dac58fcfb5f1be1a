package dev.huck.runtime.pubsub;

import dev.huck.runtime.env.BatchExecutor;
import dev.huck.runtime.request.Proposer;
import dev.huck.runtime.request.StalenessTracker;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps invalidating the whole caches of this node's clients while the node can't confirm that its state is recent,
 * because a node that is cut off or lags behind does not see the changes. State machine thread only.
 */
public final class StaleCacheWatchdog {
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** This is longer than a usual election, so that the caches survive a leader change. */
    private static final long MAX_STALENESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final KeyTracker tracker;
    private final StalenessTracker staleness;
    private final Proposer proposer;
    private final LongSupplier clock;
    private final BatchExecutor inbox;
    private boolean isRunning;
    private long startedAt;

    public StaleCacheWatchdog(
            KeyTracker tracker,
            StalenessTracker staleness,
            Proposer proposer,
            LongSupplier clock,
            BatchExecutor inbox) {
        this.tracker = tracker;
        this.staleness = staleness;
        this.proposer = proposer;
        this.clock = clock;
        this.inbox = inbox;
    }

    /** Starts the checks, which end when no client tracks keys. */
    public void start() {
        if (!isRunning) {
            startedAt = clock.getAsLong();
            check();
        }
    }

    private void check() {
        isRunning = tracker.hasClients();
        if (isRunning) {
            long oldestAllowed = clock.getAsLong() - MAX_STALENESS_NANOS;
            boolean isStale = oldestAllowed - startedAt > 0 && !staleness.isFreshAsOf(oldestAllowed);
            if (isStale) {
                tracker.allChanged();
            }
            proposer.requestCommitIndex();
            inbox.schedule(CHECK_INTERVAL_NANOS, this::check);
        }
    }
}
