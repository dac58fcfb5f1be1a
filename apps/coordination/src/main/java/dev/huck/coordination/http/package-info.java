/**
 * The HTTP endpoints of the coordination service, compatible with Tansu and raft-kv. They run the same commands as
 * Redis clients do.
 *
 * <p>An HTTP lock is a session that the node renews until the connection closes ({@code LockEventStream}). The lease
 * counts from when the renewal was sent, so a late reply confirms nothing.
 */
package dev.huck.coordination.http;
