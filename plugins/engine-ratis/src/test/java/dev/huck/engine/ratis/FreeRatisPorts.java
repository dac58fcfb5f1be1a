package dev.huck.engine.ratis;

import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Finds free client ports whose corresponding Ratis port is free too. */
final class FreeRatisPorts {
    /**
     * UDP sockets that reserve the Ratis ports, as {@link Ports} reserves its own, so that no other test is given the
     * same port.
     */
    private static final List<DatagramSocket> RESERVED = new ArrayList<>();

    private FreeRatisPorts() {}

    static synchronized int next() {
        while (true) {
            int port = Ports.free();
            if (reserve(RatisMemberId.ratisPort(port))) {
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
