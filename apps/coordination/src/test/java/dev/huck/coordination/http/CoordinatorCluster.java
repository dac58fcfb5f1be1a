package dev.huck.coordination.http;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;

/** A cluster of three coordinator processes, started as users start them. */
final class CoordinatorCluster implements AutoCloseable {
    private final ClusterProcesses cluster;

    CoordinatorCluster(Path folder) throws Exception {
        // A write at a follower may end in "unknown" if the leader changes, so long timeouts keep a busy computer from
        // causing an election.
        cluster = new ClusterProcesses(folder, "--election-timeout-min", "2s", "--election-timeout-max", "4s")
                .launcher("coordinator")
                .grow(3);
    }

    /** Returns the URL of a resource on the current leader, or on a follower. */
    String url(boolean isLeader, String path) throws Exception {
        for (int i = 0; ; i = (i + 1) % 3) {
            if (role(i).equals(isLeader ? "leader" : "follower")) {
                return url(i, path);
            }
            Thread.sleep(20);
        }
    }

    String url(int node, String path) {
        return "http://" + address(node) + path;
    }

    String address(int node) {
        return cluster.nodes().get(node).address();
    }

    /** Returns the role that a node reports for itself; empty if the node does not answer. */
    String role(int node) throws Exception {
        return CurlProcess.run("-m", "1", "-s", url(node, "/api/info")).replaceAll("(?s).*\"role\":\"(\\w+)\".*", "$1");
    }

    int leader() throws Exception {
        return cluster.nodes().indexOf(cluster.awaitLeader());
    }

    void pause(int node, boolean isPaused) throws IOException {
        NodeProcess process = cluster.nodes().get(node);
        if (isPaused) {
            process.pause();
        } else {
            process.resume();
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
