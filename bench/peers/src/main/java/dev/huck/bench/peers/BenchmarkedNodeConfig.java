package dev.huck.bench.peers;

import java.nio.file.Path;
import java.util.List;

/**
 * The index, addresses and data folder with which a benchmarked node starts.
 *
 * @param number the node's index in the cluster, from 0
 * @param ports the loopback ports of all nodes
 * @param folder the node's data folder
 */
record BenchmarkedNodeConfig(int number, List<Integer> ports, Path folder) {
    BenchmarkedNodeConfig {
        ports = List.copyOf(ports);
    }

    /** Returns the address on which this node listens. */
    String address() {
        return addresses().get(number);
    }

    /** Returns the addresses of all nodes. */
    List<String> addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }
}
