/**
 * The simulated cluster: hosts that run nodes, the network between them, and the invariant checks after every event.
 */
package dev.huck.raft.testkit.sim.cluster;
