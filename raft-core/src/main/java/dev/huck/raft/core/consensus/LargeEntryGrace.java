package dev.huck.raft.core.consensus;

import dev.huck.raft.api.spi.LogEntry;

/**
 * Extends the timeouts for other nodes while this node has a very large entry to apply. A process may freeze for a
 * second or more while it allocates or collects hundreds of megabytes, and all nodes handle such an entry at about the
 * same time.
 */
final class LargeEntryGrace {
    /** The grace period is the extra time allowed for the whole entry, divided by this number. */
    private static final int PAUSE_DIVISOR = 8;

    private final Raft raft;
    private long index;
    private long graceNanos;
    private long until;

    LargeEntryGrace(Raft raft) {
        this.raft = raft;
        this.until = raft.now;
    }

    void appended(LogEntry entry) {
        long wanted = raft.limits.extraTimeoutFor(entry.cost()) / PAUSE_DIVISOR;
        // Every timeout already allows for shorter pauses.
        boolean isLong = wanted > raft.settings().electionMinNanos() / 4;
        if (isLong && wanted >= graceNanos()) {
            index = entry.index();
            graceNanos = wanted;
            until = Long.MAX_VALUE;
        }
    }

    /**
     * Ends the grace period once the large entry is applied or truncated, after one more election timeout for nodes
     * that are a little slower.
     */
    void update() {
        if (until == Long.MAX_VALUE && (raft.applyScheduler.applied() >= index || raft.log.lastIndex() < index)) {
            until = raft.now + raft.settings().electionMaxNanos();
        }
    }

    /** How much longer than usual another node may be silent, in nanoseconds. */
    long graceNanos() {
        return raft.now < until ? graceNanos : 0;
    }

    /** Returns the given deadline for hearing from another node, extended by the current grace period. */
    long extendDeadline(long deadline) {
        return Math.min(deadline + graceNanos, Math.max(deadline, until));
    }
}
