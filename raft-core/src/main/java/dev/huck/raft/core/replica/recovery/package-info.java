/**
 * Prepares the data directory when a node starts: loads the node's identity, reconciles log and snapshot, and detects
 * lost entries.
 *
 * <p>A missing file {@code node} prevents the start, because the node then has no identity.
 *
 * <p>A {@code CreatedClusterMarker} has no time limit, because a supervisor's restart would defeat it. A restored or
 * forced cluster is an operator's choice, and has no such marker.
 */
package dev.huck.raft.core.replica.recovery;
