/** Clients that remember what they asked and were told, and judge it. */
package dev.huck.raft.testkit.sim.client;
