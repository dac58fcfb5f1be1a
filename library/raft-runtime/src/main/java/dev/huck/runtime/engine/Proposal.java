package dev.huck.runtime.engine;

import java.util.List;

/**
 * A batch of encoded commands that is to become one log entry.
 *
 * @param payload an entry of commands. The engine takes ownership of the array, and sets the timestamp and the seed
 * @param origins the store ids of the other nodes that answer commands of this entry, and so should learn of its commit at once
 * @param term the only term in which the entry may take effect
 * @param deadline when the proposal counts as lost, on the node's monotonic clock
 */
@SuppressWarnings("ArrayRecordComponent") // proposals are never compared
public record Proposal(byte[] payload, List<Long> origins, long term, long deadline, RequestContext context) {}
