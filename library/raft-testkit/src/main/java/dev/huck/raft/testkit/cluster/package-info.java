/**
 * Clusters of real nodes for JUnit tests of your own state machine: {@link dev.huck.raft.testkit.cluster.TestCluster}.
 */
package dev.huck.raft.testkit.cluster;
