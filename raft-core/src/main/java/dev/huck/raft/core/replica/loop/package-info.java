/**
 * The runtime around one consensus core: its event loop, its ordered durable writes, and the path of clients' commands
 * through the core.
 */
package dev.huck.raft.core.replica.loop;
