/**
 * Peer messaging and identity: sends messages to other nodes, and distinguishes members from copies of their data
 * directories.
 */
package dev.huck.raft.core.replica.peer;
