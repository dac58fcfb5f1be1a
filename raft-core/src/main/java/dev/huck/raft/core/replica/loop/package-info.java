/**
 * The runtime around one consensus core: its event loop, its ordered durable writes, and the path of the server's requests
 * through the core.
 */
package dev.huck.raft.core.replica.loop;
