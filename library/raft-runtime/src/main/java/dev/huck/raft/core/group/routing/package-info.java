/** A client's routes to several groups, and the order of their replies. */
package dev.huck.raft.core.group.routing;
