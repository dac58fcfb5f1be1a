package dev.huck.raft.testkit.storm.reload;

/**
 * How one copy of a user's classes differs from the others, besides the identity hashes of its constants.
 *
 * @param clockSteps how far the {@link ShiftedClock} is ahead
 * @param order the order of {@link ReorderedCollections}, or {@link #JDK_COLLECTIONS}
 */
public record JvmVariation(int clockSteps, int order) {
    /** Leaves the results of {@code Set.of} and {@code Map.of} as they are. */
    public static final int JDK_COLLECTIONS = -1;
}
