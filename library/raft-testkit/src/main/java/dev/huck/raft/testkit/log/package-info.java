/**
 * Contract tests for {@link dev.huck.raft.api.spi.LogStore} implementations. Extend
 * {@link dev.huck.raft.testkit.log.LogStoreContract} in a test class to check everything that the engine relies on.
 */
package dev.huck.raft.testkit.log;
