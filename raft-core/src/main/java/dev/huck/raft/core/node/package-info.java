/** Assembles the runtime and the replica into a node, and starts and stops the node. */
package dev.huck.raft.core.node;
