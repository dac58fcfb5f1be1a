/**
 * Lets the leader run a follower's command for a proxy client, and send the reply.
 *
 * <p>Blocking commands and {@code medium} reads use this package. So does a plain write if a member runs an earlier release, if the
 * write is large, or if the follower lags or is leaving the cluster.
 */
package dev.huck.raft.core.server.proxy;
