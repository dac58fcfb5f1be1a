package dev.huck.tables.rocksdb;

import java.util.concurrent.TimeUnit;

/** Limits the compactions that may free little to a tenth of one thread's time, for all stores of a node together. */
final class ReclaimBudget {
    private static final int TIME_DIVISOR = 10;
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    private long availableNanos = MAX_NANOS;
    private long refilledAtNanos;

    ReclaimBudget(long nowNanos) {
        refilledAtNanos = nowNanos;
    }

    boolean isAvailable(long nowNanos) {
        availableNanos = Math.min(MAX_NANOS, availableNanos + (nowNanos - refilledAtNanos) / TIME_DIVISOR);
        refilledAtNanos = nowNanos;
        return availableNanos > 0;
    }

    void spend(long nanos) {
        availableNanos -= nanos;
    }
}
