package dev.huck.system.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.Await;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A mixed load on a bounded set of keys, from clients that often reconnect. Counters show whether a write is lost or doubled. */
final class SoakLoad implements AutoCloseable {
    private static final int CLIENTS = 4;
    private static final int COUNTERS = 200;
    private static final int KEYS = 2_000;
    /** Enough keys to reach every shard. */
    private static final int FILL_KEYS = 60;

    private static final int FILL_VALUE_BYTES = 32 << 10;
    private static final int STEPS_PER_CONNECTION = 50;
    private static final long PAUSE_MILLIS = 50;
    private static final int TIMEOUT_MILLIS = 3_000;
    private static final String VALUE = "v".repeat(500);

    private final List<NodeProcess> nodes;
    /** The least and the greatest value that each counter may have. Each counter belongs to one client. */
    private final long[] least = new long[COUNTERS];

    private final long[] greatest = new long[COUNTERS];
    private final AtomicLong steps = new AtomicLong();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<Void>> clients = new ArrayList<>();
    private volatile boolean isStopped;

    SoakLoad(List<NodeProcess> nodes, long seed) {
        this.nodes = nodes;
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            clients.add(threads.submit(() -> {
                run(number, new SplittableRandom(seed + number));
                return null;
            }));
        }
    }

    /**
     * Overwrites some keys in rounds, until the values amount to a number of bytes. Each round waits for the standby, which would
     * otherwise fall out of the backlog.
     */
    static void fill(NodeProcess node, NodeProcess standby, long bytes) throws Exception {
        for (long written = 0; written < bytes; written += FILL_KEYS * FILL_VALUE_BYTES) {
            String value = written + "f".repeat(FILL_VALUE_BYTES);
            for (int key = 0; key < FILL_KEYS; key++) {
                assertEquals("OK", node.askWithRetry("SET", "fill:" + key, value));
            }
            for (int key = 0; key < FILL_KEYS; key++) {
                String name = "fill:" + key;
                Await.until("the standby to have " + name, () -> value.equals(standby.askWithRetry("GET", name)));
            }
        }
    }

    private void run(int number, SplittableRandom random) throws InterruptedException {
        while (!isStopped) {
            NodeProcess node = nodes.get(random.nextInt(nodes.size()));
            try (RespTestClient client = new RespTestClient(node.host(), node.port(), TIMEOUT_MILLIS);
                    RespTestClient subscriber = new RespTestClient(node.host(), node.port(), TIMEOUT_MILLIS)) {
                subscriber.call("SUBSCRIBE", "news");
                for (int i = 0; i < STEPS_PER_CONNECTION && !isStopped; i++) {
                    increment(client, random.nextInt(COUNTERS / CLIENTS) * CLIENTS + number);
                    for (Object reply : client.pipeline(mixedCommands(random))) {
                        requireTransient(reply);
                    }
                    steps.incrementAndGet();
                    Thread.sleep(PAUSE_MILLIS);
                }
            } catch (IOException e) {
                Thread.sleep(PAUSE_MILLIS); // The node was killed or paused.
            }
        }
    }

    private void increment(RespTestClient client, int counter) throws IOException {
        greatest[counter]++;
        Object reply = client.call("INCR", "counter:" + counter);
        if (reply instanceof Long value) {
            assertPossible(counter, value - 1, greatest[counter] - 1);
            least[counter] = value;
        }
        requireTransient(reply);
    }

    private void assertPossible(int counter, long value, long limit) {
        assertTrue(
                least[counter] <= value && value <= limit,
                "counter " + counter + " is " + value + ", not " + least[counter] + " to " + limit);
    }

    private static void requireTransient(@Nullable Object reply) {
        if (reply instanceof RespTestClient.ErrorReply error) {
            assertTrue(
                    error.message().matches("(?s)(CLUSTERDOWN|UNKNOWN|BUSY|LOADING|TRYAGAIN|NOREPLY|EXECABORT) .*"),
                    error.message());
        }
    }

    private static List<Object[]> mixedCommands(SplittableRandom random) {
        int key = random.nextInt(KEYS);
        String tag = "{" + key % 20 + "}";
        List<Object[]> commands = new ArrayList<>(List.of(
                new Object[] {"SET", "expiring:" + random.nextLong(), VALUE, "PX", 2_000},
                new Object[] {"MGET", "string:" + key, "string:" + random.nextInt(KEYS)},
                new Object[] {"HSET", tag + "hash", key, VALUE},
                new Object[] {"ZADD", tag + "ranks", random.nextInt(KEYS), key},
                new Object[] {"XADD", tag + "stream", "MAXLEN", 20, "*", "field", VALUE},
                new Object[] {
                    "EVAL",
                    "redis.call('LPUSH', KEYS[1], ARGV[1]) return redis.call('LTRIM', KEYS[1], 0, 20)",
                    1,
                    tag + "list",
                    VALUE
                },
                new Object[] {"BLPOP", "{" + random.nextInt(21) + "}list", 0.05},
                new Object[] {"PUBLISH", "news", key},
                new Object[] {"MULTI"},
                new Object[] {"SADD", tag + "set", key},
                new Object[] {"SPOP", tag + "set"},
                new Object[] {"EXEC"}));
        for (int i = 0; i < 8; i++) {
            commands.add(new Object[] {"SET", "string:" + random.nextInt(KEYS), VALUE});
        }
        return commands;
    }

    long steps() {
        return steps.get();
    }

    /** Waits until the clients have made further steps, and throws if a client has seen a wrong reply. */
    void awaitProgress() throws Exception {
        long enough = steps.get() + STEPS_PER_CONNECTION;
        Await.until("the load to continue", () -> {
            for (Future<Void> client : clients) {
                if (client.isDone()) {
                    client.get();
                }
            }
            return steps.get() >= enough;
        });
    }

    /** Stops the load, checks that the counters have every acknowledged increment, and returns them. */
    Map<String, Long> stopAndVerify() throws Exception {
        isStopped = true;
        for (Future<Void> client : clients) {
            client.get();
        }
        Map<String, Long> counters = counters(nodes.get(0));
        for (int counter = 0; counter < COUNTERS; counter++) {
            assertPossible(counter, counters.getOrDefault("counter:" + counter, 0L), greatest[counter]);
        }
        return counters;
    }

    static Map<String, Long> counters(NodeProcess node) throws IOException {
        Map<String, Long> counters = new TreeMap<>();
        for (int counter = 0; counter < COUNTERS; counter++) {
            Object value = node.askWithRetry("GET", "counter:" + counter);
            counters.put("counter:" + counter, value == null ? 0 : Long.parseLong(value.toString()));
        }
        return counters;
    }

    @Override
    public void close() {
        isStopped = true;
        threads.shutdownNow();
    }
}
