package dev.huck.raft.core.consensus;

/**
 * The memory that the consensus core uses, for the invariant checks: in bytes unless stated otherwise. Amounts that a
 * flow-control window limits do not include the newest item, because a window that is not full accepts one more message
 * or entry of any size.
 *
 * @param cached size of the recent entries that are cached
 * @param cachedFrom index of the oldest cached entry; one past the end of the log if there is none
 * @param persisted the index up to which the log is durable
 * @param proposed entries proposed on this node and not yet applied, without the newest
 * @param applying entries passed to the state machine and not yet applied, without the newest
 * @param window the largest number of bytes in flight to any one peer, without the newest message
 * @param messages the largest number of messages in flight to any one peer
 * @param reads how many batches of local reads, and other nodes with reads of their own, are waiting for a read index
 */
public record ConsensusMemoryUsage(
        long cached,
        long cachedFrom,
        long persisted,
        long proposed,
        long applying,
        long window,
        int messages,
        int reads) {}
