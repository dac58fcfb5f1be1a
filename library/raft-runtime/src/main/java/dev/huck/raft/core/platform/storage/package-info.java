/** The engine's own files beside the log: the node's identity and vote, and its snapshots. */
package dev.huck.raft.core.platform.storage;
