/** Keeps the order of blocked commands across a leader change, and caches their replies for followers. */
package dev.huck.raft.core.replica.blocking;
