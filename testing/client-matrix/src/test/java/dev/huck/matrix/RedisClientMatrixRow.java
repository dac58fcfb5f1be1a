package dev.huck.matrix;

import dev.huck.harness.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One Redis client library in one connection mode: a row of the client matrix.
 *
 * @param program the executable that must be on the PATH; empty for Java clients
 */
record RedisClientMatrixRow(String client, ClientConnectionMode mode, String program, ClientConnector connector) {
    private static final Path NODE = Path.of("src", "test", "node");
    private static final Path PYTHON = Path.of("src", "test", "python", "push.py");

    /**
     * Settings that make node-redis's cluster client refresh the topology as soon as it can't reach the last known
     * leader.
     */
    static final String FAST_TOPOLOGY_REFRESH = "{\"topologyRefreshOnReconnectionAttemptStrategy\":200,"
            + "\"defaults\":{\"socket\":{\"reconnectStrategy\":200}}}";

    /**
     * Settings for redis-py 4.3, which fails permanently when it must reconnect to ask for the slot map; see push.py.
     */
    private static final String KEEPS_SEEDS = "{\"dynamic_startup_nodes\":false}";

    /** Connects a client. */
    @FunctionalInterface
    interface ClientConnector {
        ListPushClient open(ClientConnectionMode mode, String key, List<String> nodes) throws Exception;
    }

    /**
     * Returns the test cases for all clients. The clients use TLS and authenticate, unless the credentials are null.
     */
    static List<RedisClientMatrixRow> all(ClientMatrixClusterVariant variant, @Nullable ClientCredentials login) {
        JavaRedisClientFactory java = new JavaRedisClientFactory(login);
        RedisCliProcessClientFactory cli = new RedisCliProcessClientFactory(login);
        List<RedisClientMatrixRow> rows = new ArrayList<>();
        for (ClientConnectionMode mode : ClientConnectionMode.values()) {
            boolean isCluster = mode == ClientConnectionMode.CLUSTER;
            // MOVED redirects cluster clients to the node that is later killed; without MOVED they stay connected to
            // the first leader.
            boolean losesNode = isCluster && variant == ClientMatrixClusterVariant.MOVED;
            rows.add(new RedisClientMatrixRow("Jedis", mode, "", losesNode ? java::jedisFastFailover : java::jedis));
            rows.add(new RedisClientMatrixRow(
                    "Lettuce", mode, "", losesNode ? java::lettuceFastFailover : java::lettuce));
            boolean hasOneAddress = mode == ClientConnectionMode.PLAIN || mode == ClientConnectionMode.LEADER;
            rows.add(new RedisClientMatrixRow(
                    "Redisson", mode, "", hasOneAddress ? java::redisson : java::redissonFastFailover));
            rows.add(new RedisClientMatrixRow(
                    "node-redis",
                    mode,
                    "node",
                    program(login, "node-redis", isCluster ? FAST_TOPOLOGY_REFRESH : "{}")));
            rows.add(new RedisClientMatrixRow("ioredis", mode, "node", program(login, "ioredis", "{}")));
            String settings = losesNode ? KEEPS_SEEDS : "{}";
            rows.add(new RedisClientMatrixRow(
                    "redis-py",
                    mode,
                    "/usr/bin/python3",
                    (same, key, nodes) -> python(login, settings, same, key, nodes)));
        }
        rows.add(new RedisClientMatrixRow("huck-client", ClientConnectionMode.PLAIN, "", java::huck));
        rows.add(new RedisClientMatrixRow("huck-client", ClientConnectionMode.LEADER, "", java::huck));
        rows.add(new RedisClientMatrixRow("huck-client, session", ClientConnectionMode.LEADER, "", java::huckSession));
        cli(rows, "redis-cli SET", (mode, key, nodes) -> cli.oneShot(key, nodes.get(0)));
        cli(rows, "redis-cli -c", (mode, key, nodes) -> cli.oneShot(key, nodes.get(0), "-c"));
        cli(rows, "redis-cli -3", (mode, key, nodes) -> cli.oneShot(key, nodes.get(0), "-3"));
        cli(rows, "redis-cli", (mode, key, nodes) -> cli.interactive(key, nodes.get(0)));
        cli(rows, "redis-cli --pipe", (mode, key, nodes) -> cli.pipe(key, nodes.get(0)));
        cli(rows, "redis-cli --scan", (mode, key, nodes) -> cli.scan(nodes.get(0)));
        cli(rows, "redis-cli --stat", (mode, key, nodes) -> cli.stat(nodes.get(0)));
        return rows;
    }

    private static void cli(List<RedisClientMatrixRow> rows, String name, ClientConnector connector) {
        rows.add(new RedisClientMatrixRow(name, ClientConnectionMode.PLAIN, "redis-cli", connector));
    }

    private static ClientConnector program(@Nullable ClientCredentials login, String library, String settings) {
        return (mode, key, nodes) -> node(login, library, settings, mode, key, nodes);
    }

    /** Starts a Node.js client, with settings in JSON. */
    static ListPushClient node(
            @Nullable ClientCredentials login,
            String library,
            String settings,
            ClientConnectionMode mode,
            String key,
            List<String> nodes)
            throws Exception {
        List<String> command =
                new ArrayList<>(List.of("node", NODE.resolve("push.mjs").toString()));
        command.addAll(List.of(library, mode.scriptArgument(), key, settings));
        command.addAll(nodes);
        return new ExternalProgramClient(command, login);
    }

    /** Starts Debian's redis-py, with settings in JSON. */
    static ListPushClient python(
            @Nullable ClientCredentials login,
            String settings,
            ClientConnectionMode mode,
            String key,
            List<String> nodes)
            throws Exception {
        List<String> command = new ArrayList<>(List.of("/usr/bin/python3", PYTHON.toString()));
        command.addAll(List.of(mode.scriptArgument(), key, settings));
        command.addAll(nodes);
        return new ExternalProgramClient(command, login);
    }

    /** Returns why this test case can't run on this host against the given node; empty if it can run. */
    String skipReason(NodeProcess node) throws Exception {
        String unknown = mode.unsupportedReason(node);
        if (!unknown.isEmpty()) {
            return unknown;
        }
        if (program.isEmpty()) {
            return "";
        }
        if (!isOnPath(program)) {
            return program + " is not installed";
        }
        if (program.equals("node") && !Files.isDirectory(NODE.resolve("node_modules"))) {
            return "its library is not installed: run npm ci in testing/client-matrix/src/test/node";
        }
        if (program.equals("php")
                && new ProcessBuilder(program, "--ri", "redis")
                                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                                .start()
                                .waitFor()
                        != 0) {
            return "its library is not installed: install php-redis";
        }
        if (client.startsWith("redis-py")
                && new ProcessBuilder(program, "-c", "import redis").start().waitFor() != 0) {
            return "its library is not installed: install python3-redis";
        }
        return "";
    }

    static boolean isOnPath(String program) {
        return List.of(System.getenv().getOrDefault("PATH", "").split(java.io.File.pathSeparator)).stream()
                .anyMatch(folder -> Files.isExecutable(Path.of(folder).resolve(program)));
    }
}
