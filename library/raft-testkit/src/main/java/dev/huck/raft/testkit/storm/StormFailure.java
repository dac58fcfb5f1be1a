package dev.huck.raft.testkit.storm;

/**
 * Thrown when a {@link Storm} has found a bug. The message describes the bug, with the log index, and says how to
 * repeat the run.
 */
@SuppressWarnings("serial")
public final class StormFailure extends AssertionError {
    private final long seed;

    StormFailure(long seed, String message) {
        super(message);
        this.seed = seed;
    }

    /** @return the seed of the failed run, for {@link Storm#replay} */
    public long seed() {
        return seed;
    }
}
