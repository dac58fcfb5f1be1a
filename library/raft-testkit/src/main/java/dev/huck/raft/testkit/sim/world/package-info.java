/** The simulated environment: virtual time, randomness, hosts with their disks, processes and client connections. */
package dev.huck.raft.testkit.sim.world;
