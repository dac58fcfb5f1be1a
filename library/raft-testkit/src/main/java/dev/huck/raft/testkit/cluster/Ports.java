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
import java.util.stream.IntStream;

/** Finds free ports for nodes that are to be stopped and restarted at the same address. */
public final class Ports {
    private static final int FIRST = 15_000;
    private static final int LAST = 32_000;

    private static final int MAX_RESERVED_PORTS = 200;
    /**
     * UDP sockets that reserve the most recently chosen ports. They do not keep a node from listening on TCP, but make
     * other processes choose another port.
     */
    private static final Deque<DatagramSocket> RESERVED = new ArrayDeque<>();

    private Ports() {}

    /**
     * Returns a port that is free at this moment and below the kernel's ephemeral range. In the ephemeral range, an
     * outgoing connection could take the port of a node that is down for a while. Tests that run at the same time, in
     * this process or others, get different ports.
     *
     * @return the port
     */
    public static int free() {
        return freeRange(1);
    }

    /**
     * Like {@link #free}, for consecutive ports.
     *
     * @param count how many ports
     * @return the first port
     */
    public static synchronized int freeRange(int count) {
        for (int tries = 0; tries < 1_000; tries++) {
            int first = ThreadLocalRandom.current().nextInt(FIRST, LAST - count);
            if (IntStream.range(first, first + count).allMatch(Ports::reserve)) {
                return first;
            }
        }
        throw new UncheckedIOException(new IOException("no free port from " + FIRST + " to " + LAST));
    }

    private static boolean reserve(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(false);
            InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
            socket.bind(address);
            RESERVED.add(new DatagramSocket(address));
            if (RESERVED.size() > MAX_RESERVED_PORTS) {
                RESERVED.remove().close();
            }
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }
}
