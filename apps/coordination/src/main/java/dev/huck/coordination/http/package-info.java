/**
 * The HTTP endpoints of the coordination service, compatible with Tansu and raft-kv. They run the same commands as
 * Redis clients do.
 */
package dev.huck.coordination.http;
