/** Machines with nodes on them and a network between them, under the eyes of the checks. */
package dev.huck.raft.testkit.sim.cluster;
