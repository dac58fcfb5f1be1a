package dev.huck.engine.ratis;

import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Ports for nodes whose Ratis needs one, too. */
final class FreePorts {
    /** Ratis's ports, held for UDP as {@link Ports} holds its own, so that no other test is given one of them. */
    private static final List<DatagramSocket> RESERVED = new ArrayList<>();

    private FreePorts() {}

    static synchronized int next() {
        while (true) {
            int port = Ports.free();
            if (reserve(MemberName.ratisPort(port))) {
                return port;
            }
        }
    }

    private static boolean reserve(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return RESERVED.add(new DatagramSocket(socket.getLocalSocketAddress()));
        } catch (IOException e) {
            return false;
        }
    }
}
