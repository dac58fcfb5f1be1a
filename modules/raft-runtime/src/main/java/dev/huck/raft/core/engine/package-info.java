/**
 * The interfaces between the server (client connections, commands and the state machine) and the replication engine.
 * Each side knows the other only through this package, so another engine can replace Huck's Raft implementation.
 */
package dev.huck.raft.core.engine;
