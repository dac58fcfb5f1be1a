/** Invariants that can be checked on a single node, one class each. The simulator checks every node after every event;
 * {@link dev.huck.raft.core.consensus.invariant.SingleNodeInvariantChecker} lets a node check itself. */
package dev.huck.raft.core.consensus.invariant;
