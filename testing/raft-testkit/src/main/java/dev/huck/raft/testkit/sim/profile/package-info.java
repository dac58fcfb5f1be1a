/** What a run is like, drawn from its seed: which faults it has and how often. */
package dev.huck.raft.testkit.sim.profile;
