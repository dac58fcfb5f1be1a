package dev.huck.harness;

import dev.huck.harness.ClusterProcesses.NodeLocation;
import dev.huck.raft.testkit.cluster.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The consensus engine of a test's nodes. */
public enum Engine {
    HUCK,
    /** Apache Ratis, started as docs/reference/ratis.md describes. */
    RATIS;

    /** Ratis listens this many ports above the node's port, or below it if the higher port would be ephemeral. */
    private static final int RATIS_PORT_OFFSET = 10_000;

    /** Creates a cluster that has no nodes yet. Skips the test if the engine has not been built. */
    public ClusterProcesses cluster(Path folder, String... options) {
        return this == HUCK
                ? new ClusterProcesses(folder, options)
                : cluster(folder, () -> new NodeLocation("127.0.0.1", ratisNodePort(), List.of()), options);
    }

    /** Like {@link #cluster(Path, String...)}, for nodes that get their addresses from a locator. */
    public ClusterProcesses cluster(Path folder, ClusterProcesses.NodeLocator locator, String... options) {
        if (this == HUCK) {
            return new ClusterProcesses(folder, locator, options);
        }
        Path jars = RepositoryPaths.resolve("plugins/engine-ratis/target/app/lib");
        if (!Files.isDirectory(jars)) {
            RequiredPrograms.skip("plugins/engine-ratis has not been built");
        }
        return new ClusterProcesses(
                folder,
                () -> {
                    NodeLocation place = locator.next();
                    return new NodeLocation(
                            place.host(),
                            place.port(),
                            Stream.concat(place.commandPrefix().stream(), Stream.of("env", "HUCK_JARS=" + jars))
                                    .toList());
                },
                Stream.concat(Stream.of("--engine", "ratis", "--join-timeout", "100s"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static int ratisNodePort() {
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
