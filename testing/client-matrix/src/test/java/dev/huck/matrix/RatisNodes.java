package dev.huck.matrix;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.ClusterProcesses.Place;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import dev.huck.harness.Home;
import java.nio.file.Path;
import java.util.List;

/** Nodes of the clone with the engine of Apache Ratis, started as docs/reference/ratis.md says. */
public final class RatisNodes {
    private static final Path JARS =
            Home.resolve("modules/engine-ratis/target/app/lib");
    /** Ratis's port is so much higher than the node's, or lower if that would be one for outgoing connections. */
    private static final int APART = 10_000;

    private RatisNodes() {}

    /** No nodes yet. */
    public static ClusterProcesses cluster(Path folder) {
        return new ClusterProcesses(
                folder,
                () -> new Place("127.0.0.1", port(), List.of("env", "HUCK_JARS=" + JARS)),
                "--engine",
                "ratis",
                "--join-timeout",
                "100s");
    }

    private static int port() {
        while (true) {
            int port = Ports.free();
            if (isFree(port + APART < 32_768 ? port + APART : port - APART)) {
                return port;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
