/**
 * The resources that exist once per process: the directory and its lock, threads, clocks, monitoring of heap and disk,
 * the memory budget with each connection's share, and client statistics.
 */
package dev.huck.raft.core.platform.jvm;
