/**
 * Inspects, repairs and changes the directory of a stopped node.
 *
 * <p>A forced cluster takes its first term from the time ({@code FoundingTime}). A recreated group uses the default
 * group's replicated time instead, which the clocks can't set back.
 */
package dev.huck.raft.core.offline;
