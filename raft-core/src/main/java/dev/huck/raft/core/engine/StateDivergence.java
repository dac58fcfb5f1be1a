package dev.huck.raft.core.engine;

import java.util.Set;

/**
 * Describes a detected difference between the state machines of this node and other members.
 *
 * @param index the first log index at which the state digests are known to differ
 * @param exact whether the digests are known to be equal at the preceding index
 * @param outlier the store id of the single member whose digest differs from a majority of the voters; 0 if no such
 *     member is known
 * @param others the store ids of the members whose digests differ from this node's digest
 */
public record StateDivergence(long index, boolean exact, long outlier, Set<Long> others) {}
