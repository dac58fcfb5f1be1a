package dev.huck.json;

import dev.huck.raft.api.ComparableState;

/**
 * Lets the replicas of a typed service compare the data that it saves itself. The service's implementation implements this
 * interface beside {@link dev.huck.raft.api.DiskState} or {@link Snapshottable}. Without it, the replicas compare only their
 * timers and idempotency keys.
 */
public interface ComparableStore {
    /**
     * Captures the data, as {@link dev.huck.raft.api.Machine#comparableState} does. Called between two commands. The data
     * includes the changes since the last commit, because each node commits at other times.
     *
     * @return the captured data
     */
    ComparableState comparableState();
}
