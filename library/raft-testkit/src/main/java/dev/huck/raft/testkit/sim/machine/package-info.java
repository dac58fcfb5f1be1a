/**
 * The simulator's state machines, whose results reveal the order in which commands were applied.
 *
 * <p>{@code CrashableDiskMachine} stands between a node and its {@code DiskState}. It crashes the process inside
 * commits and restores, makes commits and clears fail with the host's disk, and checks the node's calls (I19). A host
 * counts its last commit as durable, and never a marker.
 *
 * <p>In one run of six ({@code disk-state}), the simulator's own state machines run on {@code InMemoryStore}, the
 * weakest store that the contract allows: an interrupted commit keeps the old or the new state, and a clear or restore
 * persists in arbitrary parts.
 */
package dev.huck.raft.testkit.sim.machine;
