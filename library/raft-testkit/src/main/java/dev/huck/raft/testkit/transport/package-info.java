/**
 * Contract tests for {@link dev.huck.raft.api.spi.Transport} implementations. Extend
 * {@link dev.huck.raft.testkit.transport.TransportContract} in a test class to check everything that the engine relies
 * on.
 */
package dev.huck.raft.testkit.transport;
