/**
 * Cluster bootstrap: nodes that start with empty directories discover each other and create exactly one cluster.
 *
 * <p>Nodes that start late may know only each other, so members keep contacting the configured addresses at which no
 * member runs.
 */
package dev.huck.raft.core.replica.bootstrap;
