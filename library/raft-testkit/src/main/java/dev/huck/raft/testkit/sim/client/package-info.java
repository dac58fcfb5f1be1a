/** Simulated clients, which record their requests and replies and check those histories. */
package dev.huck.raft.testkit.sim.client;
