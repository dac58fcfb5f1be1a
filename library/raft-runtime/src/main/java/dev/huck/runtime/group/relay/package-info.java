/** Carries the connections of clients to groups of which their node has no replica, over frames between the nodes. */
package dev.huck.runtime.group.relay;
