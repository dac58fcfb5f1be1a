/** State machines whose results tell in which order everything happened. */
package dev.huck.raft.testkit.sim.machine;
