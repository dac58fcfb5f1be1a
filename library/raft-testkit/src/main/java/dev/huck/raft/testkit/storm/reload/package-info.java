/**
 * Loads a user's classes once more for each simulated node, so that the nodes differ as separate JVMs would.
 *
 * <p><b>Differences between JVMs are found by reloading the user's classes</b> for each node
 * ({@code JvmDifferenceCheck}), with calls of the clock and of {@code Set.of} rewritten by ASM. A difference counts
 * only if the same run passes with one copy for all nodes. A scan of the bytecode could not tell a write from a read,
 * an agent would need a JVM flag, and child JVMs take seconds each.
 */
@org.jspecify.annotations.NullMarked
package dev.huck.raft.testkit.storm.reload;
