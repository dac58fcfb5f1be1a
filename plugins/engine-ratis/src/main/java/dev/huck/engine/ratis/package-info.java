/**
 * An engine based on Apache Ratis. Ratis provides the log, elections and snapshot transfer behind the interfaces of
 * {@code dev.huck.raft.core.engine}; Huck provides the state machine and serves the clients.
 */
@org.jspecify.annotations.NullMarked
package dev.huck.engine.ratis;
