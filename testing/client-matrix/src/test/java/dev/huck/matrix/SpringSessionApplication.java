package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends the commands of Spring Session's indexed repository through Lettuce: a hash per session, a key whose expiry
 * announces the session's end, an index by user, and a new session id at login. Every second session expires quickly.
 */
final class SpringSessionApplication implements RedisBackedApplication {
    private static final String SESSION = "spring:session:sessions:";
    private static final String EXPIRES = SESSION + "expires:";
    private static final String INDEX = "spring:session:index:user";
    private static final String CREATED = "spring:session:event:0:created:";
    private static final long LONG_TTL_MILLIS = 1_800_000;

    private final RedisClient client;
    private final RedisCommands<String, String> redis;
    private final Set<String> created = ConcurrentHashMap.newKeySet();
    private final Set<String> expired = ConcurrentHashMap.newKeySet();
    private final RepeatingTask thread;

    SpringSessionApplication(NodeProcess node) {
        client = RedisClient.create("redis://" + node.address());
        redis = client.connect().sync();
        redis.configSet("notify-keyspace-events", "Egx");
        StatefulRedisPubSubConnection<String, String> events = client.connectPubSub();
        events.addListener(new RedisPubSubAdapter<>() {
            @Override
            public void message(String channel, String key) {
                expired.add(key);
            }

            @Override
            public void message(String pattern, String channel, String message) {
                created.add(channel);
            }
        });
        events.sync().subscribe("__keyevent@0__:expired");
        events.sync().psubscribe(CREATED + "*");
        thread = new RepeatingTask(this::logIn);
    }

    private void logIn(long id) {
        String guest = "guest" + id;
        redis.hset(SESSION + guest, Map.of("maxInactiveInterval", "1800"));
        redis.append(EXPIRES + guest, "");
        redis.publish(CREATED + id, "");
        redis.rename(SESSION + guest, SESSION + id);
        redis.rename(EXPIRES + guest, EXPIRES + id);
        redis.hset(SESSION + id, Map.of("sessionAttr:cart", "cart " + id));
        redis.sadd(INDEX, Long.toString(id));
        redis.pexpire(SESSION + id, LONG_TTL_MILLIS);
        redis.pexpire(EXPIRES + id, id % 2 == 0 ? LONG_TTL_MILLIS : 200);
    }

    @Override
    public long progress() {
        return thread.progress();
    }

    @Override
    public String finish(NodeProcess node) throws Exception {
        long count = thread.stop();
        assertEquals(count, node.ask("SCARD", INDEX));
        for (long id = 0; id < count; id++) {
            assertEquals(
                    Map.of("maxInactiveInterval", "1800", "sessionAttr:cart", "cart " + id),
                    redis.hgetall(SESSION + id));
            String key = EXPIRES + id;
            if (id % 2 == 1) {
                ClusterProcesses.await("the end of session " + id, () -> expired.contains(key) ? true : null);
            }
            assertEquals(id % 2 == 0 ? 1 : 0, redis.exists(key), key);
        }
        ClusterProcesses.await("a message for each session", () -> created.size() == count ? true : null);
        return count + " sessions, all announced, and the end of " + count / 2;
    }

    @Override
    public void close() {
        thread.cancel();
        client.shutdown();
    }
}
