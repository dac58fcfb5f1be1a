package dev.huck.raft.api;

/**
 * A range of supported versions.
 *
 * @param oldest the oldest supported version, at least 1
 * @param newest the newest supported version, at least the oldest
 */
public record VersionRange(int oldest, int newest) {
    /** The default range, which contains only version 1. */
    public static final VersionRange ONE = new VersionRange(1, 1);

    /** Checks the bounds. */
    public VersionRange {
        if (oldest < 1 || newest < oldest) {
            throw new IllegalArgumentException("invalid version range: " + oldest + ".." + newest);
        }
    }

    /**
     * Whether a version is supported.
     *
     * @param version the version
     * @return true if it is in the range
     */
    public boolean contains(int version) {
        return oldest <= version && version <= newest;
    }

    @Override
    public String toString() {
        return oldest == newest ? Integer.toString(oldest) : oldest + ".." + newest;
    }
}
