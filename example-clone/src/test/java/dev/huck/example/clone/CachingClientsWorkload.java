package dev.huck.example.clone;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.testkit.storm.program.StormProgram;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulation workload whose clients cache what they read, while another client writes. A cached value is known to be
 * stale if a later read differs from it or a later write is acknowledged. The key is then left alone, so that no further
 * write hides a missed invalidation, and its client only sends {@code PING} until the invalidation arrives.
 */
final class CachingClientsWorkload implements StormProgram {
    private static final int CACHING_CLIENTS = 3;
    private static final int KEYS = 5;

    /**
     * The time for an invalidation, in replies, so that a paused node is not blamed. This is more than six seconds, and
     * a node that is cut off needs four.
     */
    private static final int MAX_REPLIES_WHILE_STALE = 110;

    private static final String READING_SCRIPT = "return redis.call('GET', KEYS[1])";

    private final RandomGenerator random;
    private final Runnable onStaleValueInvalidated;
    private final List<Map<String, CachedValue>> caches = Stream.<Map<String, CachedValue>>generate(TreeMap::new)
            .limit(CACHING_CLIENTS)
            .toList();
    private int writes;
    private long writeSentAt;
    private boolean isCalm;

    private static final class CachedValue {
        final @Nullable String value;
        final long readAt;
        boolean isStale;
        int repliesWhileStale;

        CachedValue(@Nullable String value, long readAt) {
            this.value = value;
            this.readAt = readAt;
        }
    }

    CachingClientsWorkload(RandomGenerator random, Runnable onStaleValueInvalidated) {
        this.random = random;
        this.onStaleValueInvalidated = onStaleValueInvalidated;
    }

    @Override
    public int connections() {
        return CACHING_CLIENTS + 1;
    }

    @Override
    public boolean caches(int connection) {
        return connection < CACHING_CLIENTS;
    }

    @Override
    public @Nullable Command next(int connection, long nanos) {
        if (caches(connection) && hasStaleValue(caches.get(connection))) {
            return Command.of("PING");
        }
        String key = "key" + random.nextInt(KEYS);
        if (isCalm) {
            return null;
        } else if (caches(connection)) {
            return random.nextBoolean() ? Command.of("GET", key) : Command.of("EVAL", READING_SCRIPT, 1, key);
        } else if (caches.stream().map(cache -> cache.get(key)).anyMatch(each -> each != null && each.isStale)) {
            return null;
        }
        writeSentAt = nanos;
        return switch (random.nextInt(6)) {
            case 0 -> Command.of("SET", key, ++writes);
            case 1 -> Command.of("SET", key, ++writes, "PX", random.nextInt(100, 600));
            case 2 -> Command.of("DEL", key);
            default -> null;
        };
    }

    private static boolean hasStaleValue(Map<String, CachedValue> cache) {
        return cache.values().stream().anyMatch(each -> each.isStale);
    }

    @Override
    public void answered(int connection, Command command, @Nullable String answer, long nanos) {
        if (answer != null && answer.startsWith("ERR ")) {
            return; // Not all members support the command yet.
        }
        if (isCalm && !command.name().equals("ping")) {
            return; // The program may have finished already, so it must not start to wait for an invalidation.
        }
        switch (command.name()) {
            case "get" -> onRead(connection, command.string(0), answer, nanos);
            case "eval" -> onRead(connection, command.string(2), answer, nanos);
            case "set" -> caches.forEach(cache -> onWritten(cache.get(command.string(0))));
            case "ping" -> caches.get(connection).forEach(CachingClientsWorkload::checkInvalidationIsNotOverdue);
            default -> {}
        }
    }

    private void onRead(int connection, String key, @Nullable String value, long nanos) {
        CachedValue cached = caches.get(connection).putIfAbsent(key, new CachedValue(value, nanos));
        if (cached != null && !Objects.equals(cached.value, value)) {
            cached.isStale = true;
        }
    }

    private void onWritten(@Nullable CachedValue cached) {
        if (cached != null && cached.readAt < writeSentAt) {
            cached.isStale = true;
        }
    }

    private static void checkInvalidationIsNotOverdue(String key, CachedValue cached) {
        cached.repliesWhileStale += cached.isStale ? 1 : 0;
        assertTrue(
                cached.repliesWhileStale < MAX_REPLIES_WHILE_STALE,
                "the cached value " + cached.value + " of " + key + " stays stale");
    }

    @Override
    public void invalidated(int connection, @Nullable String key) {
        if (key == null) {
            caches.get(connection).clear();
        } else if (caches.get(connection).remove(key) != null) {
            onStaleValueInvalidated.run();
        }
    }

    @Override
    public void unanswered(int connection, Command command) {}

    @Override
    public void finish() {
        isCalm = true;
    }

    @Override
    public boolean isFinished() {
        return isCalm && caches.stream().noneMatch(CachingClientsWorkload::hasStaleValue);
    }
}
