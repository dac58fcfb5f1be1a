/**
 * Tracks the writes that this node has forwarded to the leader, and determines their outcome from the log if the leader
 * is lost.
 */
package dev.huck.raft.core.server.forwarding;
