/**
 * Prepares the data directory when a node starts: loads the node's identity, reconciles log and snapshot, and detects
 * lost entries.
 */
package dev.huck.raft.core.replica.recovery;
