package dev.huck.runtime.cluster;

import java.nio.ByteBuffer;

/**
 * Limits of the table of client sessions. The limits decide which commands are executed, so they are part of the
 * cluster's configuration: nodes with different limits would diverge.
 *
 * @param expiryNanos how long a session lives without a command, in replicated time
 * @param maxSessions the maximum number of sessions; opening one more evicts the session that has been idle the longest
 * @param replyBytes how many bytes of replies a session may leave unacknowledged before its commands are refused; a
 *     reply that is longer than this is sent once and not kept
 * @param totalBytes the maximum size of all sessions together, beyond which the sessions that have been idle the
 *     longest are evicted
 */
public record SessionLimits(long expiryNanos, int maxSessions, int replyBytes, long totalBytes) {
    /** Sessions expire after an hour; at most 10,000 sessions, 256 KiB of replies per session, and 64 MiB in total. */
    public static final SessionLimits DEFAULT = new SessionLimits(3_600_000_000_000L, 10_000, 256 << 10, 64L << 20);

    static final int BYTES = 8 + 4 + 4 + 8;

    void encode(ByteBuffer out) {
        out.putLong(expiryNanos).putInt(maxSessions).putInt(replyBytes).putLong(totalBytes);
    }

    static SessionLimits decode(ByteBuffer in) {
        return new SessionLimits(in.getLong(), in.getInt(), in.getInt(), in.getLong());
    }
}
