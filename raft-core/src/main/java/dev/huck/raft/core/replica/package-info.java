/** The Raft replication engine: connects the consensus algorithm to the log, the disk and the other nodes. */
package dev.huck.raft.core.replica;
