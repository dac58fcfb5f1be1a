/** Monitoring of a node: its events, metrics, status and warnings. */
package dev.huck.raft.core.replica.monitor;
