/** Writes scheduled backups and archives the log, on threads that the rest of the node never waits for. */
package dev.huck.raft.core.node.backup;
