package dev.huck.raft.core.backup;

import java.util.concurrent.TimeUnit;

/** Decides when a node archives to a store, where each request costs money. Times are monotonic. For one thread. */
final class UploadSchedule {
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** How often a node without new entries records that its archives are still complete. */
    static final long IDLE_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);
    /** Rounds go on for this long after the last entry, so that the archive shows that its group has become idle. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** What a group needs, by ascending urgency. */
    enum Need {
        NONE,
        NEXT_PERIOD,
        NOW
    }

    private long roundAt;
    private long neededAt;

    UploadSchedule(long now) {
        roundAt = now - PERIOD_NANOS;
        neededAt = now;
    }

    /** Whether a round begins now. A store that fails is asked once in each period, whatever the need. */
    boolean beginsRound(long now, Need need, boolean isFailing) {
        if (need != Need.NONE || isFailing) {
            neededAt = now;
        }
        boolean isIdle = roundAt - neededAt >= LINGER_NANOS;
        boolean isDue =
                (need == Need.NOW && !isFailing) || now - roundAt >= (isIdle ? IDLE_PERIOD_NANOS : PERIOD_NANOS);
        roundAt = isDue ? now : roundAt;
        return isDue;
    }
}
