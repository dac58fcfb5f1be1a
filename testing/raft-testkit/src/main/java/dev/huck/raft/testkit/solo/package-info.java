/** A node without consensus, for tests of a machine's commands. */
package dev.huck.raft.testkit.solo;
