/** Encodes the messages between nodes as bytes, and decodes them. */
package dev.huck.raft.core.replica.wire;
