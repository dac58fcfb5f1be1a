package dev.huck.runtime.backup;

import java.util.concurrent.TimeUnit;

/** Decides when a node archives to a store, where each request costs money. Times are monotonic. For one thread. */
final class UploadSchedule {
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** How often a node without new entries records that its archives are still complete. */
    static final long IDLE_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** One round archives the last entry. The others show that its group has become idle, however long the first has taken. */
    private static final int ROUNDS_AFTER_NEED = 3;

    /** What a group needs, by ascending urgency. */
    enum Need {
        NONE,
        NEXT_PERIOD,
        NOW
    }

    private long roundAt;
    private int remainingRounds = ROUNDS_AFTER_NEED;

    UploadSchedule(long now) {
        roundAt = now - PERIOD_NANOS;
    }

    /** Whether a round begins now. A store that fails is asked once in each period, whatever the need. */
    boolean beginsRound(long now, Need need, boolean isFailing) {
        if (need != Need.NONE || isFailing) {
            remainingRounds = ROUNDS_AFTER_NEED;
        }
        boolean isIdle = remainingRounds == 0;
        boolean isDue =
                (need == Need.NOW && !isFailing) || now - roundAt >= (isIdle ? IDLE_PERIOD_NANOS : PERIOD_NANOS);
        if (isDue) {
            roundAt = now;
            remainingRounds = Math.max(0, remainingRounds - 1);
        }
        return isDue;
    }
}
