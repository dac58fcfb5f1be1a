package dev.huck.runtime.cluster;

/**
 * The current term and vote, which a node must store durably (Raft §5.1, figure 2).
 *
 * @param term the newest term it has seen
 * @param vote store id of the candidate it voted for in that term; 0 for none
 */
public record HardState(long term, long vote) {}
