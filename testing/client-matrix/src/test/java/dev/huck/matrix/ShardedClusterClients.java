package dev.huck.matrix;

import static dev.huck.matrix.JavaRedisClientFactory.pusher;
import static dev.huck.matrix.RedisCliProcessClientFactory.expect;
import static dev.huck.matrix.RedisCliProcessClientFactory.run;

import dev.huck.matrix.RedisCliProcessClientFactory.CliProcess;
import dev.huck.matrix.RedisClientMatrixRow.ClientConnector;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.redisson.Redisson;
import org.redisson.api.BatchOptions;
import org.redisson.api.ExpiredObjectListener;
import org.redisson.api.RBatch;
import org.redisson.api.RFuture;
import org.redisson.api.RScript;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;

/**
 * The cluster clients of {@link ShardedClusterClientsIT}, with the settings in docs/redis/clients.md. When a client connects, it
 * increments two keys with one hash tag in a pipeline, a transaction and a script, and receives a message of its own. Afterwards
 * it increments the key {@code KEY:NUMBER} for each number, and so writes to all shards.
 */
final class ShardedClusterClients {
    static final String BENCHMARK = "redis-benchmark";

    /** How many increments redis-benchmark makes for each number. It appends hash tags to the key. */
    static final int BENCHMARK_REQUESTS = 12;

    static final String WRONG = "WRONG ";

    private static final String PYTHON = "/usr/bin/python3";
    private static final String SCRIPT = "return redis.call('INCR', KEYS[1]) + redis.call('INCR', KEYS[2])";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final String EXPIRE_ONCE =
            "if redis.call('SETNX', KEYS[2], 1) == 1 then redis.call('SET', KEYS[1], 1, 'PX', 10) end";

    private ShardedClusterClients() {}

    /** The clients that need a port for each shard. An error that contains {@link #WRONG} stands for a wrong result. */
    static List<RedisClientMatrixRow> applications(String usualAddress) {
        String node = "src/test/node/cluster-applications.mjs";
        return List.of(
                row("php-redis", "php", program("php", "src/test/php/shards.php")),
                row("ioredis MULTI", "node", program("node", node, "transactions")),
                row(
                        "MULTI, usual port",
                        "node",
                        (mode, key, nodes) ->
                                program("node", node, "usual-port").open(mode, key, List.of(usualAddress))),
                row("BullMQ flows", "node", program("node", node, "flows")),
                row("Socket.IO", "node", program("node", node, "sockets")),
                allMasters("scan"),
                allMasters("functions"),
                row("Redisson expiry", "", (mode, key, nodes) -> redissonExpiry(key, nodes)));
    }

    static RedisClientMatrixRow allMasters(String application) {
        return row("redis-py " + application, PYTHON, program(PYTHON, "src/test/python/all_masters.py", application));
    }

    static List<RedisClientMatrixRow> all() {
        String node = "src/test/node/shards.mjs";
        return List.of(
                row("redis-cli", "redis-cli", (mode, key, nodes) -> cli(key, nodes.get(0))),
                row(BENCHMARK, BENCHMARK, (mode, key, nodes) -> number -> benchmark(key + ":" + number, nodes.get(0))),
                row("Jedis", "", (mode, key, nodes) -> jedis(key, nodes)),
                row("Lettuce", "", (mode, key, nodes) -> lettuce(key, nodes)),
                row("Redisson", "", (mode, key, nodes) -> redisson(key, nodes)),
                row("redis-py", PYTHON, program(PYTHON, "src/test/python/shards.py")),
                row("ioredis", "node", program("node", node, "ioredis")),
                row("node-redis", "node", program("node", node, "node-redis")));
    }

    private static RedisClientMatrixRow row(String name, String program, ClientConnector connector) {
        return new RedisClientMatrixRow(name, ClientConnectionMode.CLUSTER, program, connector);
    }

    private static ClientConnector program(String... words) {
        return (mode, key, nodes) -> {
            List<String> command = new ArrayList<>(List.of(words));
            command.addAll(List.of(key, SCRIPT));
            command.addAll(nodes);
            return new ExternalProgramClient(command, null);
        };
    }

    private static String[] taggedKeys(String key) {
        return new String[] {"{" + key + "}:a", "{" + key + "}:b"};
    }

    /** Throws an exception that {@link ClientWorkload} records, which an assertion's error is not. */
    private static void check(String what, Object expected, Object actual) throws IOException {
        if (!expected.equals(actual)) {
            throw new IOException(what + " returned " + actual + " instead of " + expected);
        }
    }

    private static ListPushClient cli(String key, String node) throws Exception {
        List<String> cli = List.of("stdbuf", "-oL", "redis-cli", "-c", "-u", "redis://" + node);
        String[] keys = taggedKeys(key);
        String increments = "INCR " + keys[0] + "\nINCR " + keys[1] + "\n";
        String input = increments + "MULTI\n" + increments + "EXEC\nEVAL \"" + SCRIPT + "\" 2 " + String.join(" ", keys)
                + "\n";
        expect(run(cli, input), "(-> Redirected.*\n)?1\n1\nOK\nQUEUED\nQUEUED\n2\n2\n6");
        List<String> subscribe = new ArrayList<>(cli);
        subscribe.addAll(List.of("SUBSCRIBE", key));
        CliProcess subscriber = new CliProcess(subscribe);
        try {
            check("SUBSCRIBE", List.of("subscribe", key, "1"), readThreeLines(subscriber));
            expect(run(cli, "PUBLISH " + key + " hello\n"), "\\d+");
            check("the subscription", List.of("message", key, "hello"), readThreeLines(subscriber));
        } finally {
            subscriber.close();
        }
        return number -> expect(run(cli, "INCR " + key + ":" + number + "\n"), "(-> Redirected.*\n)*1");
    }

    private static List<String> readThreeLines(CliProcess cli) throws IOException {
        return List.of(cli.readLine(), cli.readLine(), cli.readLine());
    }

    /**
     * redis-benchmark drops a command that gets {@code MOVED}, so a run during which slots have moved is repeated. A run during
     * which a master dies may never end.
     */
    private static void benchmark(String key, String node) throws Exception {
        String command =
                "timeout 15 redis-benchmark --cluster -u redis://" + node + " -c 4 --csv -n " + BENCHMARK_REQUESTS;
        String output;
        do {
            output = run(List.of((command + " INCR " + key + ":{tag}").split(" ")), "");
        } while (output.contains("Cluster slots configuration changed"));
        expect(output, "(?s)(?!.*(Error|ERROR)).*\"INCR [^\n]*");
    }

    private static ListPushClient jedis(String key, List<String> nodes) throws Exception {
        RedisClusterClient client = RedisClusterClient.builder()
                .nodes(nodes.stream().map(HostAndPort::from).collect(Collectors.toSet()))
                .build();
        String[] keys = taggedKeys(key);
        try (AbstractPipeline pipeline = client.pipelined()) {
            List<Response<Long>> replies = List.of(pipeline.incr(keys[0]), pipeline.incr(keys[1]));
            pipeline.sync();
            check(
                    "the pipeline",
                    List.of(1L, 1L),
                    replies.stream().map(Response::get).toList());
        }
        try (Jedis master = new Jedis(client.getConnectionFromSlot(SlotHash.getSlot(key)));
                Transaction transaction = master.multi()) {
            transaction.incr(keys[0]);
            transaction.incr(keys[1]);
            check("the transaction", List.of(2L, 2L), transaction.exec());
        }
        check("the script", 6L, client.eval(SCRIPT, 2, keys));
        List<String> messages = new ArrayList<>();
        JedisPubSub subscriber = new JedisPubSub() {
            @Override
            public void onSubscribe(String channel, int count) {
                client.publish(channel, "hello");
            }

            @Override
            public void onMessage(String channel, String message) {
                messages.add(message);
                unsubscribe();
            }
        };
        client.subscribe(subscriber, key);
        check("the subscription", List.of("hello"), messages);
        return pusher(number -> client.incr(key + ":" + number), client::close);
    }

    private static ListPushClient lettuce(String key, List<String> nodes) throws Exception {
        var client = io.lettuce.core.cluster.RedisClusterClient.create(
                nodes.stream().map(node -> RedisURI.create("redis://" + node)).toList());
        client.setOptions(ClusterClientOptions.builder()
                .timeoutOptions(TimeoutOptions.enabled(TIMEOUT))
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .enablePeriodicRefresh(Duration.ofSeconds(1))
                        .build())
                .build());
        StatefulRedisClusterConnection<String, String> connection = client.connect();
        String[] keys = taggedKeys(key);
        RedisFuture<Long> first = connection.async().incr(keys[0]);
        RedisFuture<Long> second = connection.async().incr(keys[1]);
        check("the pipeline", List.of(1L, 1L), List.of(first.get(), second.get()));
        RedisURI at =
                client.getPartitions().getMasterBySlot(SlotHash.getSlot(key)).getUri();
        RedisCommands<String, String> master =
                connection.getConnection(at.getHost(), at.getPort()).sync();
        master.multi();
        master.incr(keys[0]);
        master.incr(keys[1]);
        check("the transaction", List.of(2L, 2L), master.exec().stream().toList());
        check("the script", 6L, connection.sync().eval(SCRIPT, ScriptOutputType.INTEGER, keys));
        try (StatefulRedisPubSubConnection<String, String> subscriber = client.connectPubSub()) {
            CompletableFuture<String> received = new CompletableFuture<>();
            subscriber.addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String channel, String message) {
                    received.complete(message);
                }
            });
            subscriber.sync().subscribe(key);
            connection.sync().publish(key, "hello");
            check("the subscription", "hello", received.get(30, TimeUnit.SECONDS));
        }
        return pusher(number -> connection.sync().incr(key + ":" + number), client::shutdown);
    }

    private static RedissonClient connectRedisson(List<String> nodes) {
        Config config = new Config().setCodec(StringCodec.INSTANCE);
        // By default, a command's retries may end before Redisson next reads the topology.
        config.useClusterServers()
                .setScanInterval(1_000)
                .addNodeAddress(nodes.stream().map(node -> "redis://" + node).toArray(String[]::new));
        return Redisson.create(config);
    }

    /** Lets a key expire for each number. Redisson misses events while it moves its subscriptions, so a step may take several keys. */
    private static ListPushClient redissonExpiry(String key, List<String> nodes) {
        RedissonClient client = connectRedisson(nodes);
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        ExpiredObjectListener listener = events::add;
        client.getKeys().addListener(listener);
        Set<String> expired = new HashSet<>();
        return pusher(
                number -> {
                    for (int attempt = 0; attempt < 3; attempt++) {
                        String name = key + "-expiring-" + number + "-" + attempt;
                        // Redisson closes its connections to an old master, and repeats the commands that were in
                        // flight.
                        client.getScript()
                                .eval(
                                        name,
                                        RScript.Mode.READ_WRITE,
                                        EXPIRE_ONCE,
                                        RScript.ReturnType.VALUE,
                                        List.of(name, "{" + name + "}set"));
                        for (String event = events.poll(5, TimeUnit.SECONDS);
                                event != null;
                                event = events.poll(5, TimeUnit.SECONDS)) {
                            if (!expired.add(event)) {
                                throw new IOException(WRONG + "second event for " + event);
                            } else if (event.equals(name)) {
                                client.getAtomicLong(key + ":" + number).incrementAndGet();
                                return;
                            }
                        }
                        System.out.println("Redisson has missed the expiry of " + name);
                    }
                    throw new IOException("no events");
                },
                client::shutdown);
    }

    private static ListPushClient redisson(String key, List<String> nodes) throws Exception {
        RedissonClient client = connectRedisson(nodes);
        String[] keys = taggedKeys(key);
        check("the pipeline", List.of(1L, 1L), incrementBoth(client.createBatch(), keys));
        BatchOptions atomic = BatchOptions.defaults().executionMode(BatchOptions.ExecutionMode.IN_MEMORY_ATOMIC);
        check("the transaction", List.of(2L, 2L), incrementBoth(client.createBatch(atomic), keys));
        List<Object> scriptKeys = List.of(keys[0], keys[1]);
        check(
                "the script",
                6L,
                client.getScript().eval(key, RScript.Mode.READ_WRITE, SCRIPT, RScript.ReturnType.VALUE, scriptKeys));
        CompletableFuture<String> received = new CompletableFuture<>();
        RTopic topic = client.getTopic(key);
        topic.addListener(String.class, (channel, message) -> received.complete(message));
        topic.publish("hello");
        check("the subscription", "hello", received.get(30, TimeUnit.SECONDS));
        topic.removeAllListeners();
        return pusher(number -> client.getAtomicLong(key + ":" + number).incrementAndGet(), client::shutdown);
    }

    private static List<Long> incrementBoth(RBatch batch, String[] keys) throws Exception {
        RFuture<Long> first = batch.getAtomicLong(keys[0]).incrementAndGetAsync();
        RFuture<Long> second = batch.getAtomicLong(keys[1]).incrementAndGetAsync();
        batch.execute();
        return List.of(first.get(), second.get());
    }
}
