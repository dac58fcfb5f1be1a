package dev.huck.raft.testkit.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;

/** Ports for nodes that are to be stopped and started again at the same address. */
public final class Ports {
    private static final int FIRST = 15_000;
    private static final int LAST = 32_000;

    private static final int MOST_RESERVED = 200;
    /** The latest ports, held for UDP: that does not keep a node from listening, but tells other processes to choose another. */
    private static final Deque<DatagramSocket> RESERVED = new ArrayDeque<>();

    private Ports() {}

    /**
     * A port on which the kernel lets us listen at this moment, below the range from which it takes the ports of outgoing
     * connections: from that range, a client could take the port of a node that is down for a while. Tests that run at the
     * same time, in this process or others, get different ports.
     *
     * @return the port
     */
    public static synchronized int free() {
        for (int tries = 0; tries < 1_000; tries++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, LAST);
            try (ServerSocket socket = new ServerSocket()) {
                socket.setReuseAddress(false);
                InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                socket.bind(address);
                RESERVED.add(new DatagramSocket(address));
                if (RESERVED.size() > MOST_RESERVED) {
                    RESERVED.remove().close();
                }
                return port;
            } catch (IOException e) {
                // Taken: try another.
            }
        }
        throw new UncheckedIOException(new IOException("no free port from " + FIRST + " to " + LAST));
    }
}
