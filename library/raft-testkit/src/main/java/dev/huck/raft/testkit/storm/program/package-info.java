/** Client programs for a storm (a simulation test), which choose their commands from earlier replies. */
package dev.huck.raft.testkit.storm.program;
