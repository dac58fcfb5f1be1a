/** What breaks, and what an operator does meanwhile. */
package dev.huck.raft.testkit.sim.faults;
