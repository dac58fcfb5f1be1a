package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.redisson.Redisson;
import org.redisson.api.RMapCache;
import org.redisson.api.RMapCacheNative;
import org.redisson.api.RedissonClient;
import org.redisson.api.map.event.EntryExpiredListener;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/**
 * Puts expiring entries into Redisson's two kinds of cache. {@code RMapCache} expires entries with a script that
 * publishes events, and {@code RMapCacheNative} uses the expiry of hash fields. The listener is on another node.
 */
final class RedissonMapCacheApplication implements RedisBackedApplication {
    private static final int MIN_ENTRIES = 50;
    private static final Duration SHORT_TTL = Duration.ofMillis(500);

    private final RedissonClient writer;
    private final RedissonClient listener;
    private final RMapCache<String, String> scripted;
    private final RMapCacheNative<String, String> fields;
    private final Queue<String> expired = new ConcurrentLinkedQueue<>();
    private final RepeatingTask task;

    RedissonMapCacheApplication(List<NodeProcess> nodes) {
        writer = connect(nodes.get(0));
        listener = connect(nodes.get(1));
        scripted = writer.getMapCache("scripted", StringCodec.INSTANCE);
        fields = writer.getMapCacheNative("fields", StringCodec.INSTANCE);
        EntryExpiredListener<String, String> onExpiry = event -> expired.add(event.getKey());
        listener.getMapCache("scripted", StringCodec.INSTANCE).addListener(onExpiry);
        task = new RepeatingTask(number -> put(Long.toString(number)));
    }

    private static RedissonClient connect(NodeProcess node) {
        Config config = new Config().setMinCleanUpDelay(1).setMaxCleanUpDelay(2);
        config.useSingleServer().setAddress("redis://" + node.address()).setTimeout(30_000);
        return Redisson.create(config);
    }

    private void put(String key) throws InterruptedException {
        scripted.put(key, "value", SHORT_TTL.toMillis(), TimeUnit.MILLISECONDS);
        fields.put("short-" + key, "value", SHORT_TTL);
        fields.put("long-" + key, "value", Duration.ofHours(1));
        assertTrue(fields.remainTimeToLive("long-" + key) > 0);
        Thread.sleep(50); // The pause leaves processor time to the other applications.
    }

    @Override
    public long progress() {
        return task.progress();
    }

    @Override
    public String finish(NodeProcess node) throws Exception {
        ClusterProcesses.await("enough entries", () -> task.progress() >= MIN_ENTRIES ? true : null);
        long entries = task.stop();
        ClusterProcesses.await("all expiry events", () -> expired.size() >= entries ? true : null);
        assertEquals(entries, Set.copyOf(expired).size());
        assertEquals(entries, expired.size());
        ClusterProcesses.await("the expiry of the short fields", () -> fields.size() <= entries ? true : null);
        assertEquals(
                entries,
                fields.readAllKeySet().stream()
                        .filter(key -> key.startsWith("long-"))
                        .count());
        return expired.size() + " of " + entries + " expiry events, and as many expired fields";
    }

    @Override
    public void close() {
        task.cancel();
        writer.shutdown();
        listener.shutdown();
    }

    @Override
    public String toString() {
        return expired.size() + " expiry events after " + task.progress() + " entries";
    }
}
