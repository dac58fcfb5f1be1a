/**
 * Tests your own {@link dev.huck.raft.api.Machine} in simulated clusters with faults. Start with
 * {@link dev.huck.raft.testkit.storm.Storm}.
 */
package dev.huck.raft.testkit.storm;
