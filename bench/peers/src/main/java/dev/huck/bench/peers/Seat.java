package dev.huck.bench.peers;

import java.nio.file.Path;
import java.util.List;

/**
 * One node's place in its cluster.
 *
 * @param number from 0 on
 * @param ports of all nodes, on loopback
 * @param folder the node's own
 */
record Seat(int number, List<Integer> ports, Path folder) {
    /** Copies. */
    Seat {
        ports = List.copyOf(ports);
    }

    /** Where this node listens. */
    String address() {
        return addresses().get(number);
    }

    /** Where all do. */
    List<String> addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).toList();
    }
}
