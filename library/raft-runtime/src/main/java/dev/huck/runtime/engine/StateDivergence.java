package dev.huck.runtime.engine;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes a detected difference between the state machines of this node and other members.
 *
 * @param index the first log index at which the state digests are known to differ
 * @param exact whether the digests are known to be equal at the preceding index
 * @param outlier the store id of a member whose digest differs from a majority of the voters, which is this node if it
 *     does; 0 if no such member is known
 * @param others the store ids of the members whose digests differ from this node's digest
 * @param part the first part in which the checksums of the states differ; null if the results of writes differ
 */
public record StateDivergence(
        long index,
        boolean exact,
        long outlier,
        Set<Long> others,
        @Nullable String part) {
    /** Describes a difference in the results of writes. */
    public StateDivergence(long index, boolean exact, long outlier, Set<Long> others) {
        this(index, exact, outlier, others, null);
    }

    /** Says where the states differ, for a log line or the status. */
    public String location() {
        return (exact ? "at index " : "at or before index ") + index + (part == null ? "" : ", in '" + part + "'");
    }
}
