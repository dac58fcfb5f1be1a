/** Cluster bootstrap: nodes that start with empty directories discover each other and create exactly one cluster. */
package dev.huck.raft.core.replica.bootstrap;
