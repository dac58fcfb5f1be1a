/** Fault injection in the simulator, and the actions of a simulated operator. */
package dev.huck.raft.testkit.sim.faults;
