package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.NodeProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.redisson.Redisson;
import org.redisson.api.RBucket;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/**
 * Runs one Redisson client per node, each incrementing a counter by a read and a write under a distributed lock. The
 * final count is too low if two clients ever held the lock at once.
 */
final class RedissonLockApplication implements RedisBackedApplication {
    private final List<RedissonClient> clients = new ArrayList<>();
    private final List<RepeatingTask> threads = new ArrayList<>();

    RedissonLockApplication(List<NodeProcess> nodes) {
        for (NodeProcess node : nodes) {
            Config config = new Config();
            // The timeout is long because Redisson retries a command whose reply is late, and would then hold the lock
            // twice.
            config.useSingleServer().setAddress("redis://" + node.address()).setTimeout(30_000);
            RedissonClient client = Redisson.create(config);
            clients.add(client);
            threads.add(new RepeatingTask(number -> incrementUnderLock(client)));
        }
    }

    private static void incrementUnderLock(RedissonClient client) throws InterruptedException {
        RLock lock = client.getLock("lock");
        RBucket<String> counter = client.getBucket("counter", StringCodec.INSTANCE);
        lock.lock();
        try {
            counter.set(Long.toString(Long.parseLong(Objects.requireNonNullElse(counter.get(), "0")) + 1));
        } finally {
            lock.unlock();
        }
        Thread.sleep(10); // The lock is not fair, so this pause lets the other client acquire it.
    }

    @Override
    public long progress() {
        return threads.stream().mapToLong(RepeatingTask::progress).min().orElseThrow();
    }

    @Override
    public String finish(NodeProcess node) throws Exception {
        long held = 0;
        for (RepeatingTask thread : threads) {
            held += thread.stop();
        }
        assertEquals(Long.toString(held), node.ask("GET", "counter"));
        assertEquals(0L, node.ask("EXISTS", "lock"));
        return "held " + held + " times, never by two";
    }

    @Override
    public void close() {
        threads.forEach(RepeatingTask::cancel);
        clients.forEach(RedissonClient::shutdown);
    }
}
