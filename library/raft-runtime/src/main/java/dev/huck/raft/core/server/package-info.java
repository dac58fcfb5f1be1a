/** Serves clients and runs the state machine, independently of the replication engine. */
package dev.huck.raft.core.server;
