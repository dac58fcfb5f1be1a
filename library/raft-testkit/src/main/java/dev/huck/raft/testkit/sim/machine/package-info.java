/** The simulator's state machines, whose results reveal the order in which commands were applied. */
package dev.huck.raft.testkit.sim.machine;
