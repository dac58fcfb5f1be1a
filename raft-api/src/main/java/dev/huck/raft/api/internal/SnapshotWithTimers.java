package dev.huck.raft.api.internal;

import dev.huck.raft.api.Snapshot;

/**
 * A snapshot in which the timers of a typed service precede the data of the application's store. An older build would
 * give those bytes to the store, which may accept them. So the engine marks the file, and older builds refuse it.
 */
public interface SnapshotWithTimers extends Snapshot {}
