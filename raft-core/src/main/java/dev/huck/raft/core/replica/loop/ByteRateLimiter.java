package dev.huck.raft.core.replica.loop;

import java.util.concurrent.TimeUnit;

/** Limits the rate at which bytes are sent. Unused capacity is not saved up. */
final class ByteRateLimiter {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final long bytesPerSecond;
    private boolean used;
    private long freeAt;

    /**
     * @param bytesPerSecond the limit; 0 for none
     */
    ByteRateLimiter(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Reserves capacity for bytes that are about to be sent.
     *
     * @param now monotonic nanoseconds
     * @return the nanoseconds to wait before sending the bytes
     */
    long reserve(long now, long bytes) {
        if (bytesPerSecond == 0) {
            return 0;
        }
        long at = used && freeAt - now > 0 ? freeAt : now;
        used = true;
        freeAt = at + (long) ((double) bytes / bytesPerSecond * SECOND);
        return at - now;
    }
}
