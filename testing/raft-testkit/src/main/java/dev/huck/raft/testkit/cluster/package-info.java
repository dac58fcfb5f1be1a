/** Clusters of real nodes for JUnit tests of your own machine: {@link dev.huck.raft.testkit.cluster.TestCluster}. */
package dev.huck.raft.testkit.cluster;
