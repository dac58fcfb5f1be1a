package dev.huck.system.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.RespTestClient;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * A client that writes and reads continuously on one connection, to prove that misbehaving clients do not affect it.
 */
final class WellBehavedClient {
    private static final int KEYS = 1_000;

    private final int port;
    private final Thread thread = new Thread(this::run, "bystander");
    private volatile boolean stopped;
    private volatile Throwable failure;
    private volatile long rounds;
    private volatile long slowestNanos;

    WellBehavedClient(int port) {
        this.port = port;
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try (RespTestClient wire = new RespTestClient(port)) {
            for (long round = 0; !stopped; round++) {
                rounds = round;
                String key = "bystander:" + round % KEYS;
                long begun = System.nanoTime();
                assertEquals("OK", wire.call("SET", key, round));
                assertEquals("" + round, wire.call("GET", key));
                slowestNanos = Math.max(slowestNanos, System.nanoTime() - begun);
            }
        } catch (Throwable e) {
            failure = e;
        }
    }

    /**
     * Asserts that all replies so far were correct, and that a round of SET and GET started after this call also
     * succeeds.
     */
    void assertServed() {
        long goal = rounds + 2;
        Awaitility.await()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(30))
                .until(() -> failure != null || rounds >= goal);
        if (failure != null) {
            throw new AssertionError("the well-behaved client failed after " + rounds + " rounds", failure);
        }
    }

    @Override
    public String toString() {
        return "well-behaved client: " + rounds + " times SET and GET, the slowest in "
                + TimeUnit.NANOSECONDS.toMillis(slowestNanos) + " ms";
    }

    void stop() throws InterruptedException {
        stopped = true;
        thread.join();
    }
}
