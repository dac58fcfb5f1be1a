/** Loads a user's classes once more for each simulated node, so that the nodes differ as separate JVMs would. */
@org.jspecify.annotations.NullMarked
package dev.huck.raft.testkit.storm.reload;
