/**
 * Raft as a pure function of events: no threads, no clocks, no I/O. {@link dev.huck.raft.core.consensus.Raft} is the
 * entry point.
 */
package dev.huck.raft.core.consensus;
