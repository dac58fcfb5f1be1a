/**
 * The seam between the server (connections, commands and the state machine) and the replication engine. It carries batches of encoded
 * commands, and names no client. Each side knows the other only through this package, so another engine can replace Huck's Raft.
 */
package dev.huck.runtime.engine;
