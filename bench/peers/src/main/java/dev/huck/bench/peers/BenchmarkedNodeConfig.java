package dev.huck.bench.peers;

import java.nio.file.Path;
import java.util.List;

/**
 * The library, index, addresses and folders with which a benchmarked node starts.
 *
 * @param number the node's index in the cluster, from 0
 * @param allPorts {@link #PORTS} free loopback ports, the same for all nodes
 * @param folder the node's data folder
 * @param sharedMemoryFolder a folder for files that need not reach a disk; it does not exist yet
 */
record BenchmarkedNodeConfig(
        LibrarySetup setup, int number, List<Integer> allPorts, Path folder, Path sharedMemoryFolder) {
    static final int NODES = 3;
    static final int PORTS = NODES * BenchmarkedAeronNode.ENDPOINTS;

    BenchmarkedNodeConfig {
        allPorts = List.copyOf(allPorts);
    }

    /** Returns the first port of each node, which is all that most libraries need. */
    List<Integer> ports() {
        return allPorts.subList(0, NODES);
    }

    /** Returns the address on which this node listens. */
    String address() {
        return addresses().get(number);
    }

    /** Returns the addresses of all nodes. */
    List<String> addresses() {
        return ports().stream().map(port -> "127.0.0.1:" + port).toList();
    }

    /** Returns one of the addresses of a node that needs several. */
    String endpoint(int node, int index) {
        return "127.0.0.1:" + allPorts.get(index * NODES + node);
    }
}
