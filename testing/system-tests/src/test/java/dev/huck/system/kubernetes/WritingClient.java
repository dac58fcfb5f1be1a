package dev.huck.system.kubernetes;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Writes new keys through the first three pods in turn, and repeats each write until it is acknowledged. */
@NullMarked
final class WritingClient implements AutoCloseable {
    private static final Duration LONGEST_ALLOWED_WRITE = Duration.ofSeconds(15);

    private final ControlPlane plane;
    private final IntFunction<String> redisCli;
    private final String writeCommand;
    private final String readCommand;
    private final Thread thread = new Thread(this::write);
    private volatile boolean isClosed;
    private volatile int acknowledged;
    private volatile long longestWriteNanos;

    WritingClient(ControlPlane plane, IntFunction<String> redisCli, String writeCommand, String readCommand) {
        this.plane = plane;
        this.redisCli = redisCli;
        this.writeCommand = writeCommand;
        this.readCommand = readCommand;
        thread.start();
    }

    private void write() {
        long start = System.nanoTime();
        for (int attempt = 0; !isClosed; attempt++) {
            int next = acknowledged + 1;
            String command = "sleep 0.5; timeout 5 %s %s /key%d value%d"
                    .formatted(redisCli.apply(attempt % 3), writeCommand, next, next);
            if (plane.attempt(command).hasSucceeded()) {
                longestWriteNanos = Math.max(longestWriteNanos, System.nanoTime() - start);
                start = System.nanoTime();
                acknowledged = next;
            }
        }
    }

    /** Waits for enough writes to reach every shard, and checks that no write so far has waited long. */
    void awaitWrites() {
        int target = acknowledged + 10;
        await("writes").atMost(Duration.ofMinutes(1)).until(() -> acknowledged >= target);
        assertTrue(longestWriteNanos < LONGEST_ALLOWED_WRITE.toNanos(), this::toString);
    }

    void assertNothingIsLost() {
        int count = acknowledged;
        String values = plane.run("seq -f '%s /key%%g' %d | %s".formatted(readCommand, count, redisCli.apply(0)));
        assertEquals(
                IntStream.rangeClosed(1, count).mapToObj(i -> "value" + i).toList(),
                values.lines().filter(line -> line.matches("value\\d+")).toList());
    }

    @Override
    public String toString() {
        return acknowledged + " writes, of which the longest took "
                + Duration.ofNanos(longestWriteNanos).toMillis() + " ms";
    }

    void stop() {
        isClosed = true;
        await().until(() -> !thread.isAlive());
    }

    @Override
    public void close() {
        stop();
    }
}
