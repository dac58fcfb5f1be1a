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
record Row(String client, Mode mode, String program, Opener opener) {
    private static final Path NODE = Path.of("src", "test", "node");
    private static final Path PYTHON = Path.of("src", "test", "python", "push.py");

    /**
     * Settings that make node-redis's cluster client refresh the topology as soon as it can't reach the last known
     * leader.
     */
    static final String REFRESHES_SOON = "{\"topologyRefreshOnReconnectionAttemptStrategy\":200,"
            + "\"defaults\":{\"socket\":{\"reconnectStrategy\":200}}}";

    /**
     * Settings for redis-py 4.3, which fails permanently when it must reconnect to ask for the slot map; see push.py.
     */
    private static final String KEEPS_SEEDS = "{\"dynamic_startup_nodes\":false}";

    /** Connects a client. */
    @FunctionalInterface
    interface Opener {
        Pusher open(Mode mode, String key, List<String> nodes) throws Exception;
    }

    /**
     * Returns the test cases for all clients. The clients use TLS and authenticate, unless the credentials are null.
     */
    static List<Row> all(Variant variant, @Nullable Login login) {
        JavaClients java = new JavaClients(login);
        RedisCli cli = new RedisCli(login);
        List<Row> rows = new ArrayList<>();
        for (Mode mode : Mode.values()) {
            boolean isCluster = mode == Mode.CLUSTER;
            // MOVED redirects cluster clients to the node that is later killed; without MOVED they stay connected to
            // the first leader.
            boolean losesNode = isCluster && variant == Variant.MOVED;
            rows.add(new Row("Jedis", mode, "", losesNode ? java::jedisSoon : java::jedis));
            rows.add(new Row("Lettuce", mode, "", losesNode ? java::lettuceSoon : java::lettuce));
            boolean hasOneAddress = mode == Mode.PLAIN || mode == Mode.LEADER;
            rows.add(new Row("Redisson", mode, "", hasOneAddress ? java::redisson : java::redissonSoon));
            rows.add(new Row(
                    "node-redis", mode, "node", program(login, "node-redis", isCluster ? REFRESHES_SOON : "{}")));
            rows.add(new Row("ioredis", mode, "node", program(login, "ioredis", "{}")));
            String settings = losesNode ? KEEPS_SEEDS : "{}";
            rows.add(new Row(
                    "redis-py",
                    mode,
                    "/usr/bin/python3",
                    (same, key, nodes) -> python(login, settings, same, key, nodes)));
        }
        rows.add(new Row("huck-client", Mode.PLAIN, "", java::huck));
        rows.add(new Row("huck-client", Mode.LEADER, "", java::huck));
        rows.add(new Row("huck-client, session", Mode.LEADER, "", java::huckSession));
        cli(rows, "redis-cli SET", (mode, key, nodes) -> cli.oneShot(key, nodes.get(0)));
        cli(rows, "redis-cli -c", (mode, key, nodes) -> cli.oneShot(key, nodes.get(0), "-c"));
        cli(rows, "redis-cli -3", (mode, key, nodes) -> cli.oneShot(key, nodes.get(0), "-3"));
        cli(rows, "redis-cli", (mode, key, nodes) -> cli.interactive(key, nodes.get(0)));
        cli(rows, "redis-cli --pipe", (mode, key, nodes) -> cli.pipe(key, nodes.get(0)));
        cli(rows, "redis-cli --scan", (mode, key, nodes) -> cli.scan(nodes.get(0)));
        cli(rows, "redis-cli --stat", (mode, key, nodes) -> cli.stat(nodes.get(0)));
        return rows;
    }

    private static void cli(List<Row> rows, String name, Opener opener) {
        rows.add(new Row(name, Mode.PLAIN, "redis-cli", opener));
    }

    private static Opener program(@Nullable Login login, String library, String settings) {
        return (mode, key, nodes) -> node(login, library, settings, mode, key, nodes);
    }

    /** Starts a Node.js client, with settings in JSON. */
    static Pusher node(
            @Nullable Login login, String library, String settings, Mode mode, String key, List<String> nodes)
            throws Exception {
        List<String> command =
                new ArrayList<>(List.of("node", NODE.resolve("push.mjs").toString()));
        command.addAll(List.of(library, mode.word(), key, settings));
        command.addAll(nodes);
        return new ProgramPusher(command, login);
    }

    /** Starts Debian's redis-py, with settings in JSON. */
    static Pusher python(@Nullable Login login, String settings, Mode mode, String key, List<String> nodes)
            throws Exception {
        List<String> command = new ArrayList<>(List.of("/usr/bin/python3", PYTHON.toString()));
        command.addAll(List.of(mode.word(), key, settings));
        command.addAll(nodes);
        return new ProgramPusher(command, login);
    }

    /** Returns why this test case can't run on this host against the given node; empty if it can run. */
    String missing(NodeProcess node) throws Exception {
        String unknown = mode.missing(node);
        if (!unknown.isEmpty()) {
            return unknown;
        }
        if (program.isEmpty()) {
            return "";
        }
        if (!exists(program)) {
            return program + " is not installed";
        }
        if (program.equals("node") && !Files.isDirectory(NODE.resolve("node_modules"))) {
            return "its library is not installed: run npm ci in testing/client-matrix/src/test/node";
        }
        if (client.equals("redis-py")
                && new ProcessBuilder(program, "-c", "import redis").start().waitFor() != 0) {
            return "its library is not installed: install python3-redis";
        }
        return "";
    }

    static boolean exists(String program) {
        return List.of(System.getenv().getOrDefault("PATH", "").split(java.io.File.pathSeparator)).stream()
                .anyMatch(folder -> Files.isExecutable(Path.of(folder).resolve(program)));
    }
}
