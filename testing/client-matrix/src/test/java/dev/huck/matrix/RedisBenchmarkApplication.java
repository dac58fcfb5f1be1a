package dev.huck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.harness.NodeProcess;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** Repeatedly runs {@code redis-benchmark} with all its default tests. The program exits at its first error reply. */
final class RedisBenchmarkApplication implements RedisBackedApplication {
    private static final int REQUESTS = 40;
    private static final int TESTS = 20;

    private final AtomicReference<Process> running = new AtomicReference<>();
    private final RepeatingTask thread;

    RedisBenchmarkApplication(NodeProcess node) {
        thread = new RepeatingTask(number -> run(node));
    }

    private void run(NodeProcess node) throws Exception {
        String command = "redis-benchmark -h " + node.host() + " -p " + node.port() + " -c 4 --csv -n " + REQUESTS;
        Process process =
                new ProcessBuilder(command.split(" ")).redirectErrorStream(true).start();
        running.set(process);
        List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
        assertEquals(0, process.waitFor(), lines.toString());
        assertEquals(1 + TESTS, lines.size(), lines.toString());
    }

    /**
     * Counts redis-benchmark's individual tests rather than its runs, so that progress is comparable with the other
     * applications'.
     */
    @Override
    public long progress() {
        return thread.progress() * TESTS;
    }

    @Override
    public String finish(NodeProcess node) throws Exception {
        long runs = thread.stop();
        assertEquals(Long.toString(runs * REQUESTS), node.ask("GET", "counter:__rand_int__"));
        // Three of redis-benchmark's tests push to the list, and two pop from it.
        assertEquals(runs * REQUESTS, node.ask("LLEN", "mylist"));
        return runs + " runs of " + TESTS + " tests, every INCR and push counted once";
    }

    @Override
    public void close() {
        thread.cancel();
        Process process = running.get();
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
