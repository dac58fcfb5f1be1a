/** The settings of a simulation run, derived from its seed: which faults it has and how often. */
package dev.huck.raft.testkit.sim.profile;
