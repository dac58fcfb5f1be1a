/** Sends a follower's commands to the leader at most once, and determines the outcome of its writes from the log. */
package dev.huck.raft.core.server.forwarding;
