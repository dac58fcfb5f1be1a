/** Decides when clients' writes are proposed, in which order, and which writes share a log entry. */
package dev.huck.raft.core.replica.proposal;
