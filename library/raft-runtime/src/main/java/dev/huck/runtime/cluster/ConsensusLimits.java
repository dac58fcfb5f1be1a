package dev.huck.runtime.cluster;

/**
 * Size limits of the consensus core, in bytes unless stated otherwise.
 *
 * @param appendBytes maximum payload of one {@code RaftMessage.Append}; a single larger entry is still sent
 * @param windowBytes payload in flight to one peer
 * @param windowMessages messages in flight to one peer
 * @param cacheBytes recent entries kept in memory; entries that are not yet durable are kept even beyond this limit
 * @param applyBytes payload passed to the state machine and not yet applied
 * @param budgetBytes payload proposed on this node and not yet applied, beyond which further proposals are rejected
 * @param snapshotEveryBytes applied payload after which a snapshot is taken
 * @param logTailBytes log kept before a snapshot's position, for peers that lag
 * @param chunkBytes size of the snapshot chunk in one {@code RaftMessage.InstallSnapshot}
 */
public record ConsensusLimits(
        int appendBytes,
        long windowBytes,
        int windowMessages,
        long cacheBytes,
        long applyBytes,
        long budgetBytes,
        long snapshotEveryBytes,
        long logTailBytes,
        int chunkBytes) {
    /** The limits used in production when the options have their default values. */
    public static final ConsensusLimits DEFAULT =
            new ConsensusLimits(1 << 20, 8 << 20, 256, 32 << 20, 8 << 20, 256L << 20, 64L << 20, 16L << 20, 256 << 10);

    /**
     * Corresponds to 8 MB a second. A disk, network link or state machine that handles large payloads more slowly than
     * this is treated as failed.
     */
    private static final long NANOS_PER_BYTE = 125;
    /**
     * Memory that a message takes in addition to its payload: the frame header with its addresses, and the Java
     * objects.
     */
    private static final long MESSAGE_OVERHEAD_BYTES = 512;

    /** @return bytes of memory that all messages of a full window take at the receiver */
    public long windowMemory() {
        return windowBytes + windowMessages * MESSAGE_OVERHEAD_BYTES;
    }

    /**
     * Returns how much a timeout is extended for a payload that is larger than a normal append message, before the
     * operation counts as lost or stuck.
     *
     * @param bytes the size of the payload
     * @return nanoseconds; 0 for a payload of normal size
     */
    public long extraTimeoutFor(long bytes) {
        return Math.max(0, bytes - appendBytes) * NANOS_PER_BYTE;
    }

    /**
     * Returns a copy in which the limits that a user can configure are replaced.
     *
     * @param budget {@link #budgetBytes}, and the upper bound for {@link #cacheBytes}
     * @param snapshotEvery {@link #snapshotEveryBytes}
     * @param logTail {@link #logTailBytes}
     */
    public ConsensusLimits with(long budget, long snapshotEvery, long logTail) {
        return new ConsensusLimits(
                appendBytes,
                windowBytes,
                windowMessages,
                Math.min(cacheBytes, budget),
                applyBytes,
                budget,
                snapshotEvery,
                logTail,
                chunkBytes);
    }
}
