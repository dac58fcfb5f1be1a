package dev.huck.runtime.storage;

/**
 * Identifies one period of use of a node's directory, so that peers can detect an old copy of the directory. A start
 * begins a new incarnation if another member has recorded the previous one, or if the node knows no other members;
 * otherwise it continues the previous incarnation.
 *
 * @param number counts the incarnations
 * @param run random, never 0; drawn when the incarnation begins, to tell copies of a directory with the same number
 *     apart
 */
public record DataDirectoryIncarnation(long number, long run) {
    /** The incarnation of a directory that has never been opened. */
    public static final DataDirectoryIncarnation NONE = new DataDirectoryIncarnation(0, 0);
}
