/**
 * Lets the leader run a follower's command for a proxy client, and send the reply.
 *
 * <p>A plain write needs this package only in two cases: while a member runs an earlier release, and while the follower lags too far to
 * answer from its own state. Blocking commands and {@code medium} reads always use it.
 */
package dev.huck.raft.core.server.proxy;
