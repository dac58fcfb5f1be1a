package dev.huck.matrix;

import dev.huck.client.Relay;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A test case in which a client with given settings sends a write that is executed but whose reply is lost.
 *
 * @param settings the client's settings, as in docs/redis/clients.md
 * @param repeats whether the client retries the write automatically, so that the write is executed twice
 */
record LostReply(Row row, String settings, boolean repeats) {
    private static final String DEFAULTS = "defaults";
    private static final int PATIENCE_SECONDS = 20;
    private static final JavaClients JAVA = new JavaClients(null);
    private static final RedisCli CLI = new RedisCli(null);

    static List<LostReply> all() {
        List<LostReply> all = new ArrayList<>();
        all.add(cli("one command", (mode, key, nodes) -> CLI.oneShot(key, nodes.get(0))));
        all.add(cli("interactive", (mode, key, nodes) -> CLI.interactive(key, nodes.get(0))));
        all.add(java("huck-client", Mode.PLAIN, DEFAULTS, false, JAVA::huck));
        all.add(java("huck-client, session", Mode.PLAIN, DEFAULTS, false, JAVA::huckSession));
        all.add(java("Jedis", Mode.PLAIN, DEFAULTS, false, JAVA::jedis));
        all.add(java("Jedis", Mode.CLUSTER, DEFAULTS, true, JAVA::jedis));
        all.add(java("Jedis", Mode.CLUSTER, "maxAttempts(1)", false, JAVA::jedisOnce));
        all.add(java("Jedis", Mode.SENTINEL, DEFAULTS, false, JAVA::jedis));
        ClientOptions rejecting = ClientOptions.builder()
                .disconnectedBehavior(DisconnectedBehavior.REJECT_COMMANDS)
                .build();
        Row.Opener lettuceOnce = (mode, key, nodes) -> JAVA.lettuce(rejecting, mode, key, nodes);
        for (Mode mode : List.of(Mode.PLAIN, Mode.CLUSTER, Mode.SENTINEL)) {
            all.add(java("Lettuce", mode, DEFAULTS, true, JAVA::lettuce));
            all.add(java("Lettuce", mode, "disconnectedBehavior(REJECT_COMMANDS)", false, lettuceOnce));
        }
        all.add(java("Redisson", Mode.PLAIN, DEFAULTS, false, JAVA::redisson));
        all.add(java("Redisson", Mode.CLUSTER, DEFAULTS, false, JAVA::redisson));
        all.add(java("Redisson", Mode.CLUSTER, "setRetryAttempts(15)", false, JAVA::redissonSoon));
        all.add(node("node-redis", Mode.PLAIN, "{}", false));
        all.add(node("node-redis", Mode.CLUSTER, "{}", false));
        all.add(node("node-redis", Mode.CLUSTER, Row.REFRESHES_SOON, false));
        all.add(node("node-redis", Mode.SENTINEL, "{}", true));
        all.add(node("node-redis", Mode.SENTINEL, "{\"maxCommandRediscovers\":0}", false));
        all.add(node("ioredis", Mode.PLAIN, "{}", true));
        all.add(node("ioredis", Mode.PLAIN, "{\"maxRetriesPerRequest\":0}", false));
        all.add(node("ioredis", Mode.CLUSTER, "{}", true));
        all.add(node("ioredis", Mode.CLUSTER, "{\"retryDelayOnFailover\":0}", false));
        all.add(node("ioredis", Mode.SENTINEL, "{}", true));
        all.add(node("ioredis", Mode.SENTINEL, "{\"maxRetriesPerRequest\":0}", false));
        all.add(python(Mode.PLAIN, "{}", false));
        all.add(python(Mode.CLUSTER, "{}", true));
        all.add(python(Mode.SENTINEL, "{}", false));
        return all;
    }

    private static LostReply cli(String use, Row.Opener opener) {
        return new LostReply(new Row("redis-cli", Mode.PLAIN, "redis-cli", opener), use, false);
    }

    private static LostReply java(String client, Mode mode, String settings, boolean repeats, Row.Opener opener) {
        return new LostReply(new Row(client, mode, "", opener), settings, repeats);
    }

    private static LostReply node(String library, Mode mode, String settings, boolean repeats) {
        Row.Opener opener = (same, key, nodes) -> Row.node(null, library, settings, same, key, nodes);
        return new LostReply(new Row(library, mode, "node", opener), settings, repeats);
    }

    private static LostReply python(Mode mode, String settings, boolean repeats) {
        Row.Opener opener = (same, key, nodes) -> Row.python(null, settings, same, key, nodes);
        return new LostReply(new Row("redis-py", mode, "/usr/bin/python3", opener), settings, repeats);
    }

    /**
     * Makes the client push the number 1, and drops the reply.
     *
     * @return "ok", or the error message that the client's caller saw
     */
    String push(String key, String node) throws Exception {
        try (Relay relay = new Relay(node);
                Pusher client = row.opener().open(row.mode(), key, List.of(relay.address()))) {
            // Some clients connect only on their first command.
            for (int i = 0; i < 10 && !seen(client, 0).equals("ok"); i++) {
                Thread.sleep(100);
            }
            relay.loseReplyTo(key);
            String seen = seen(client, 1);
            if (relay.lostReplies() != 1) {
                throw new AssertionError(this + ": no reply was lost, and the caller saw: " + seen);
            }
            return seen;
        }
    }

    private static String seen(Pusher client, long number) {
        return CompletableFuture.supplyAsync(() -> {
                    try {
                        client.push(number);
                        return "ok";
                    } catch (Exception e) {
                        return String.valueOf(e.getMessage());
                    }
                })
                .completeOnTimeout("no answer in " + PATIENCE_SECONDS + " s", PATIENCE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public String toString() {
        return row.client() + ", " + row.mode() + ", " + settings;
    }
}
