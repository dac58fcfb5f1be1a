/** The simulated world: virtual time, randomness, machines with their disks, processes and connections. */
package dev.huck.raft.testkit.sim.world;
