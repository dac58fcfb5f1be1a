/** Cluster membership: nodes that join, leave or change their address, status polls, and leadership transfers. */
package dev.huck.raft.core.replica.membership;
