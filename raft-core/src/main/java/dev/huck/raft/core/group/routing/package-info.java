/** The session of a client that selects groups: sends each command to its group, and puts the replies in order. */
package dev.huck.raft.core.group.routing;
