/** Model checking: explores all orders of events of a few cores within bounds, each state once. */
package dev.huck.raft.testkit.search;
