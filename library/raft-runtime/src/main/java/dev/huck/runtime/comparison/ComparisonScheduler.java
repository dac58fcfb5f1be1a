package dev.huck.runtime.comparison;

import dev.huck.runtime.process.ChecksumCost;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Decides when replicas compare their states without being asked. Times are those of a monotonic clock. State machine thread
 * only.
 */
final class ComparisonScheduler {
    /** The checksums of all groups together take at most one part in this many of one processor's time. */
    private static final long INTERVALS_PER_COST = 200;

    /** A replica that is catching up meets old comparisons in quick succession, and spends at most this part on them. */
    private static final long CATCH_UP_GAP_PER_COST = 20;

    private static final long MIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A replica can't foresee when it will lead, or when its group will have a write. */
    private static final long MAX_CHECK_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A checksum may always fail, or the only other member may be down for long. That member asks itself when it returns. */
    private static final int MAX_ATTEMPTS_ALONE = 5;

    /** 0 turns the comparisons off. */
    private final long intervalNanos;

    private final ChecksumCost cost;
    private long lastBegunAt;
    private long lastIndex;

    /** Whether this replica has loaded or computed state that no comparison has covered. */
    private boolean isUnverified;

    private int attemptsAlone;
    private long retryNanos = MIN_DELAY_NANOS;
    private long nextRequestAt;

    ComparisonScheduler(Duration interval, ChecksumCost cost, long now) {
        this.intervalNanos = interval.toNanos();
        this.cost = cost;
        this.lastBegunAt = now;
        this.nextRequestAt = now;
    }

    /** Asks for a comparison soon, because the replica has started on existing data, has joined, or was rebuilt. */
    void requireVerification(long now) {
        isUnverified = true;
        retryNanos = MIN_DELAY_NANOS;
        attemptsAlone = 0;
        nextRequestAt = now;
    }

    /** Asks for a further comparison, because this replica has missed one, or too few others have taken part. */
    void onInconclusive(long now) {
        if (!isUnverified) {
            isUnverified = true;
            nextRequestAt = now + retryDelayNanos();
        }
    }

    boolean isVerificationDue(long now) {
        return intervalNanos > 0 && isUnverified && now - nextRequestAt >= 0;
    }

    /** Whether a leader should begin a regular comparison. An idle group needs none, and its log must not grow. */
    boolean isRegularComparisonDue(long appliedIndex, long now) {
        return intervalNanos > 0 && appliedIndex > lastIndex && now - lastBegunAt >= regularNanos();
    }

    private long regularNanos() {
        return Math.max(intervalNanos, INTERVALS_PER_COST * cost.nodeNanos());
    }

    /** Whether a regular comparison comes so soon after the previous one that this replica must be catching up. */
    boolean isTooSoon(long now) {
        return now - lastBegunAt < Math.max(MIN_DELAY_NANOS / 2, CATCH_UP_GAP_PER_COST * cost.replicaNanos());
    }

    void onRequest(long now) {
        nextRequestAt = now + retryDelayNanos();
        retryNanos = Math.min(2 * retryNanos, Math.max(MIN_DELAY_NANOS, regularNanos()));
    }

    private long retryDelayNanos() {
        return Math.max(retryNanos, INTERVALS_PER_COST * cost.replicaNanos());
    }

    void onBegun(long index, long now) {
        lastIndex = index;
        lastBegunAt = now;
    }

    /** Reports that this replica was compared with another member at its own request. Other comparisons may be replayed ones. */
    void onVerified() {
        isUnverified = false;
        retryNanos = MIN_DELAY_NANOS;
        attemptsAlone = 0;
    }

    /** Reports that a comparison at this replica's request had no two checksums. An idle group's log must not grow for ever. */
    void onComparedWithNobody() {
        if (++attemptsAlone == MAX_ATTEMPTS_ALONE) {
            onVerified();
        }
    }

    /** Returns when to ask again whether a comparison is due. */
    long nextCheckNanos(boolean canCompare) {
        return (isUnverified && canCompare) || (intervalNanos > 0 && intervalNanos < MAX_CHECK_DELAY_NANOS)
                ? MIN_DELAY_NANOS
                : MAX_CHECK_DELAY_NANOS;
    }
}
