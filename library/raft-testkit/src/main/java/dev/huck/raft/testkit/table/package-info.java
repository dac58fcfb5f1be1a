/**
 * Contract tests for {@link dev.huck.raft.api.spi.TableStore} implementations, and a store in the heap for tests. Extend
 * {@link dev.huck.raft.testkit.table.TableStoreContract} in a test class to check what a node relies on.
 */
package dev.huck.raft.testkit.table;
