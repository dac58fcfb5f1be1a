/** When clients' writes are proposed, in which order, and which of them share an entry. */
package dev.huck.raft.core.proposals;
