package dev.huck.matrix;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.ClusterProcesses.NodeLocation;
import dev.huck.harness.RepositoryPaths;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;

/** Starts nodes of the Redis clone with the Apache Ratis engine, as docs/reference/ratis.md describes. */
public final class RatisNodes {
    private static final Path JARS = RepositoryPaths.resolve("modules/engine-ratis/target/app/lib");
    /**
     * Ratis listens this many ports above the node's port, or below it if the higher port would be in the ephemeral
     * range.
     */
    private static final int RATIS_PORT_OFFSET = 10_000;

    private RatisNodes() {}

    /** Creates a cluster that has no nodes yet. */
    public static ClusterProcesses cluster(Path folder) {
        return new ClusterProcesses(
                folder,
                () -> new NodeLocation("127.0.0.1", port(), List.of("env", "HUCK_JARS=" + JARS)),
                "--engine",
                "ratis",
                "--join-timeout",
                "100s");
    }

    private static int port() {
        while (true) {
            int port = Ports.free();
            if (isFree(port + RATIS_PORT_OFFSET < 32_768 ? port + RATIS_PORT_OFFSET : port - RATIS_PORT_OFFSET)) {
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
