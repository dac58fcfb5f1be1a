/** Forwards client commands from a follower to the leader, and relays the leader's replies. */
package dev.huck.raft.core.replica.forwarding;
