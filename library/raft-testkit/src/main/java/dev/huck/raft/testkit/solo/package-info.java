/** A node without consensus, for tests of a state machine's commands. */
package dev.huck.raft.testkit.solo;
